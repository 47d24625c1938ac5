package started;

import io.consenso.*;
import io.consenso.raft.Raft;
import io.consenso.runtime.Replica;
import io.consenso.storage.rocksdb.*;
import io.consenso.transport.netty.*;
import java.io.*;
import java.net.InetSocketAddress;
import java.nio.file.*;
import java.util.*;
import java.util.concurrent.*;

// block getting-started-1

public class Run {
    static final Map<PeerId, InetSocketAddress> PEERS = Map.of(PeerId.of("a"), new InetSocketAddress("127.0.0.1", 0));

    public static void main(String[] args) throws Exception {
        start();
        start();
    }

    static void start() throws Exception {
        // block getting-started-2
        // block getting-started-3
        reply.get();
        fresh.get();
        quick.get();
        System.out.println("added: " + reply.get().toLong() + ", read: " + replica.query(Bytes.EMPTY).get().toLong());
        replica.close();
        storage.close();
        transport.close();
    }
}
