// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package app

import io.consenso.Bytes
import io.consenso.Codec
import io.consenso.PeerId
import io.consenso.TypedGroup
import io.consenso.autopilot.Autopilot
import io.consenso.autopilot.WantedMembers
import io.consenso.engine.EngineFactory
import io.consenso.jackson2.Jackson2Codec
import io.consenso.jackson3.Jackson3Codec
import io.consenso.paxos.Paxos
import io.consenso.raft.Raft
import io.consenso.runtime.Node
import io.consenso.runtime.ReplicaOptions
import io.consenso.storage.rocksdb.RocksStorage
import io.consenso.transport.netty.NettyTransport
import java.net.InetAddress
import java.net.ServerSocket
import java.nio.file.Files
import java.nio.file.Path
import java.time.Duration
import kotlin.system.exitProcess

val JACKSON_2: Codec<Value> =
    Jackson2Codec.of(Value::class.java) { it.addModule(com.fasterxml.jackson.module.kotlin.kotlinModule()) }
val JACKSON_3: Codec<Value> =
    Jackson3Codec.of(Value::class.java) { it.addModule(tools.jackson.module.kotlin.kotlinModule()) }

private val TIMEOUT = Duration.ofMinutes(2)

/** Exits with 0 only if all values come back equal. */
fun main() {
    val data = Files.createTempDirectory("consenso-kotlin")
    val outcome = runCatching {
        checkCodecs()
        checkOldRow()
        checkRestart(Group(data.resolve("raft"), Raft.engine()))
        checkRestart(Group(data.resolve("paxos"), Paxos.engine()))
        println("all ${VALUES.size} values came back equal")
    }
    data.toFile().deleteRecursively()
    outcome.exceptionOrNull()?.printStackTrace()
    exitProcess(if (outcome.isSuccess) 0 else 1)
}

private fun checkCodecs() {
    for (value in VALUES) {
        val bytes = JACKSON_2.encode(value)
        expect(bytes.toUtf8(), JACKSON_3.encode(value).toUtf8())
        expect(value, JACKSON_2.decode(bytes))
        expect(value, JACKSON_3.decode(bytes))
    }
    expect("""{"@type":"Pay","currency":null,"fee":0,"isUrgent":true}""", JACKSON_2.encode(Pay(0, 0, true, null)).toUtf8())
}

private fun checkRestart(group: Group) {
    group.start { members -> members.forEach { member -> VALUES.forEach { expect(it, member.propose(it).get()) } } }
    group.start { members -> members.forEach { member -> VALUES.forEach { expect(it, member.query(it).get()) } } }
}

/** Version 4 of the library stored [FREE] without its empty fields, and read the defaults. Such a row keeps its meaning. */
private fun checkOldRow() {
    val row = Bytes.ofUtf8("""{"@type":"Pay","cents":1000}""")
    expect(Pay(1000), JACKSON_2.decode(row))
    expect(Pay(1000), JACKSON_3.decode(row))
}

private fun expect(expected: Any, actual: Any) = check(expected == actual) { "expected $expected, but got $actual" }

/** Three members, which use both versions of Jackson. */
private class Group(private val data: Path, private val engine: EngineFactory<*>) {
    private val codecs = mapOf("a" to JACKSON_2, "b" to JACKSON_3, "c" to JACKSON_2)
    private val addresses = codecs.mapValues { ServerSocket(0, 1, InetAddress.getByName("127.0.0.1")) }
        .entries.joinToString { (name, socket) -> socket.use { "$name=127.0.0.1:${it.localPort}" } }

    /** Starts the members, runs the action once they are ready, and stops them. */
    fun start(action: (List<TypedGroup<Value, Value, Value, *>>) -> Unit) {
        val options = ReplicaOptions.builder().requestTimeout(TIMEOUT).build()
        val open = ArrayDeque<AutoCloseable>()
        try {
            val members = codecs.map { (name, codec) ->
                val node = Node.start(NettyTransport.bind(PeerId.of(name), addresses), RocksStorage.at(data.resolve(name)))
                open.addFirst(node)
                val store = Store(codec)
                val replica = node.replica("values").engine(engine).options(options).stateMachine(store)
                Autopilot.start(replica, WantedMembers.of(addresses)).also(open::addFirst).replica() to store.schema()
            }
            members.forEach { (replica) -> replica.awaitReady(TIMEOUT) }
            action(members.map { (replica, schema) -> replica.typed(schema) })
        } finally {
            open.forEach(AutoCloseable::close)
        }
    }
}
