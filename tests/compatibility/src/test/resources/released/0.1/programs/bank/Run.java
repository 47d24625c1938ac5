package bank;

import io.consenso.raft.Raft;
import io.consenso.testkit.StateMachineContract;
import io.consenso.testkit.trial.*;
import java.lang.reflect.Method;
import java.util.stream.Stream;
import org.junit.jupiter.api.*;

public class Run {
    public static void main(String[] args) throws Throwable {
        new BankTest().keepsItsMoneyUnderEveryFault();
        System.out.println("the bank passed its trial");
        try {
            Trial.of(Raft.engine(), CarelessBank::new).workload(BankTest::request).run(1);
        } catch (TrialFailure e) {
            System.out.println("the careless bank is found: " + e.getMessage().contains("replicas differ"));
        }
        int tests = 0;
        for (Method method : StateMachineContract.class.getDeclaredMethods()) {
            // The bank does not ask for that optional test.
            if (method.isAnnotationPresent(TestFactory.class) && !method.getName().equals("equalStatesWriteEqualSnapshots")) {
                method.setAccessible(true);
                for (Object test : ((Stream<?>) method.invoke(new BankContractTest())).toList()) {
                    ((DynamicTest) test).getExecutable().execute();
                    tests++;
                }
            }
        }
        System.out.println("the bank keeps the contract: " + (tests > 0));
    }
}
