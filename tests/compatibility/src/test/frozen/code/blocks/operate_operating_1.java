import io.consenso.PeerId;
import io.consenso.autopilot.*;
import io.consenso.micrometer.HttpEndpoint;
import io.consenso.raft.Raft;
import io.consenso.runtime.*;
import io.consenso.storage.rocksdb.RocksStorage;
import io.consenso.transport.netty.NettyTransport;
import java.io.*;
import java.net.InetSocketAddress;
import java.nio.file.Path;

class Server {
    public static void main(String[] args) throws Exception {
        String members = args[1];
        var node = Node.start(NettyTransport.bind(PeerId.of(args[0]), members), RocksStorage.at(Path.of(args[2])));
        var options = ReplicaOptions.builder().version(1).servesClients(true).build();
        var autopilot = Autopilot.start(
                node.replica("stock").engine(Raft.engine()).stateMachine(new Inventory()).options(options),
                WantedMembers.of(members),
                AutopilotOptions.defaults().withMayFound(Boolean.getBoolean("founding")));
        var http = HttpEndpoint.start(node, new InetSocketAddress(Integer.parseInt(args[3])));

        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            try {
                http.close();
                autopilot.close();
                node.close();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }));

        var stock = autopilot.replica().typed(Inventory.SCHEMA); // pass this to the handlers of your own API
        Thread.currentThread().join();
    }
}
