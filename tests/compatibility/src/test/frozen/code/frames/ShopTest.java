package documented.examples.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.spring.boot.InMemoryCluster;
import io.consenso.spring.boot.InMemoryConsenso;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;

@SpringBootTest
@InMemoryConsenso
class ShopTest {
    // SpringGuideTest calls this method.
    void keepsAnOrderWhenTheLeaderIsLost(@Autowired Shop shop, @Autowired InMemoryCluster cluster) throws Exception {
        assertThat(shop.order(3).get()).isEqualTo(997);

        cluster.disconnectLeader("stock");

        assertThat(shop.left().get()).isEqualTo(997);
    }
}
