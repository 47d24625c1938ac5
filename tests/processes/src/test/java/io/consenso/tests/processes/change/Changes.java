// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.change;

import static io.consenso.tests.processes.change.Build.RELEASED;

import java.util.ArrayList;
import java.util.List;

/**
 * Lists ordinary changes of {@link Shop}. None is meant to change a report, so one model serves all builds.
 *
 * <p>Mistakes that show in no declaration are left out, because a replica cannot find them. Examples are a new unit for
 * a number without any step, and a command that cancels old timers by a new name.
 */
final class Changes {
    /** A pair of builds. A change that follows the guide must not be refused. */
    record Change(String name, boolean followsGuide, Build former, Build next) {}

    private static final String PUT_INVOICE = "tables.put(INVOICES, invoiceKey(id), invoice);";
    private static final String GET_INVOICE = "tables.get(INVOICES, invoiceKey(id))";
    private static final String PUT_SHELF = "tables.put(SHELVES, shelf(id, kind), (long) euros);";
    private static final String GET_SHELF = "tables.get(SHELVES, shelf(id, kind))";
    private static final String SCAN_INDEX = "tables.scan(BY_STATE.where(STATES.get(wanted)))";
    private static final String NEW_TIMER = "new Expire(place.id(), place.total(), REASONS.get(place.kind()))";

    private final List<Change> all = new ArrayList<>();

    private Changes() {}

    static List<Change> all() {
        var changes = new Changes();
        changes.tables();
        changes.rows();
        changes.classKeys();
        changes.jsonKeys();
        changes.commands();
        changes.constants("an index", "State", "NEW", "HELD", "SENT");
        changes.constants("a key", "Zone", "NORTH", "EAST", "SOUTH");
        changes.constants("a row", "Payment", "CARD", "CASH", "VOUCHER");
        changes.constants("a timer", "Reason", "UNPAID", "DISPUTED", "RETURNED");
        changes.indexes();
        changes.timers();
        changes.steps();
        return List.copyOf(changes.all);
    }

    private void tables() {
        Build added = RELEASED.declareNext("Table<Shelf, Long>", "Table.of(\"racks\", Shelf.class, Codec.LONG)")
                .replace("SHELVES, FEES", "$0, NEXT");
        String putBoth = "$0 tables.put(NEXT, shelf(id, kind), 1L);";
        guided("add a table", added.fromVersion2(PUT_SHELF, putBoth));
        careless("add a table", added.replace(PUT_SHELF, putBoth));

        guided(
                "rename a table",
                useNextForShelves(added, "shelf(id, kind)")
                        .step("convert(2, SHELVES, NEXT, (key, euros) -> euros)")
                        .step("drop(2, SHELVES)"));
        careless("rename a table", RELEASED.replace("of(\"shelves\"", "of(\"racks\""));

        guided("reorder tables", RELEASED.replace("SHELVES, FEES", "FEES, SHELVES"));

        Build unread = RELEASED.withoutReport("shelves");
        guided("remove a table", unread.fromVersion2(PUT_SHELF, "").step("drop(2, SHELVES)"));
        careless("remove a table", unread.replace(PUT_SHELF, "").replace("SHELVES, FEES", "FEES"));

        String json = "Shelf.class, Jackson2Codec.of(Long.class)";
        Build retyped = RELEASED.declareNext("Table<Shelf, Long>", "Table.of(\"shelves\", " + json + ")")
                .replace("SHELVES, FEES", "NEXT, FEES");
        guided(
                "retype a table",
                useNextForShelves(retyped, "shelf(id, kind)").step("convert(2, SHELVES, NEXT, (key, euros) -> euros)"));
        careless("retype a table", RELEASED.replace("Shelf.class, Codec.LONG", json));
    }

    private void rows() {
        renameField("a row", "amount");
        guided("rename the record of a row", RELEASED.replace("Order", "Purchase"));
        guided(
                "reorder the fields of a row",
                RELEASED.replace("int amount, Payment payment", "Payment payment, int amount")
                        .replace("euros, PAYMENTS.get(kind)", "PAYMENTS.get(kind), euros"));

        String untaxed = "new Invoice(0, euros, PAYMENTS.get(kind), \"thanks\")";
        String taxed = untaxed.replace("0, euros", "1, euros - 1");
        Build added = RELEASED.replace("int amount", "int tax, $0")
                .replace("new Invoice(", "$00, ")
                .replace("invoice.amount()", "$0 + invoice.tax()");
        guided("add a field to a row", added.fromVersion2(untaxed, taxed));
        careless("add a field to a row", added.replace(untaxed, taxed));

        guided("remove a field of a row", convertInvoices("", ""));
        careless(
                "remove a field of a row", RELEASED.replace(", String note", "").replace(", \"thanks\"", ""));

        guided("retype a field of a row", convertInvoices(", List<String> note", ", List.of(invoice.note())"));
        careless(
                "retype a field of a row",
                RELEASED.replace("String note", "List<String> note").replace("\"thanks\"", "List.of($0)"));
        guided(
                "convert a table in both directions",
                RELEASED.declare("record OldOrder(int customer, int price, State state) {}")
                        .replace("record Order(int customer, ", "$0@JsonProperty(\"cost\") ")
                        .replace(
                                "Jackson2Codec.of(Order.class)",
                                "Jackson2Codec.of(OldOrder.class)).convertedIn(2, $0,"
                                        + " (id, o) -> new Order(o.customer(), o.price(), o.state()),"
                                        + " (id, o) -> new OldOrder(o.customer(), o.price(), o.state())")
                        .withVersion(2));
        careless("widen a field of a row", RELEASED.replace("int amount", "long amount"));
    }

    private void classKeys() {
        guided("rename a field of a class key", RELEASED.replace("aisle", "corridor"));
        guided("rename the record of a class key", RELEASED.replace("Shelf", "Rack"));
        classKey("reorder the fields of", "int level, int aisle", "id % 8, id / 8");
        classKey("add a field to", "int aisle, int level, int bin", "id / 8, id % 8, 0");
        classKey("remove a field of", "int aisle", "id");
        classKey("retype a field of", "long aisle, int level", "id / 8, id % 8");
    }

    private void classKey(String verb, String fields, String values) {
        Build declared = RELEASED.declare("record Rack(Zone zone, " + fields + ") {}")
                .declare("static Rack rack(Zone zone, int id) { return new Rack(zone, " + values + "); }")
                .declareNext("Table<Rack, Long>", "Table.of(\"shelves\", Rack.class, Codec.LONG)")
                .replace("SHELVES, FEES", "NEXT, FEES")
                .step("fill(2, SHELVES, NEXT, (k, euros) -> Map.of(rack(k.zone(), k.aisle() * 8 + k.level()), euros))");
        guided(verb + " a class key", useNextForShelves(declared, "rack(ZONES.get(kind), id)"));
        careless(
                verb + " a class key",
                RELEASED.replace("int aisle, int level", fields).replace("id / 8, id % 8", values));
    }

    private void jsonKeys() {
        renameField("a JSON key", "serial");
        guided("reorder the fields of a JSON key", jsonKey("int serial, String series", "id, \"A\""));
        guided("add an empty field to a JSON key", jsonKey("$0, int year", "$0, 0"));
        careless("remove a field of a JSON key", jsonKey("int serial", "id"));
        careless("retype a field of a JSON key", jsonKey("String series, String serial", "\"A\", \"\" + id"));
        careless("turn a JSON key into a class key", RELEASED.replace("KEYS, ROWS", "InvoiceKey.class, ROWS"));
        guided(
                "turn a JSON key into a class key",
                RELEASED.declareNext("Table<InvoiceKey, Invoice>", "Table.of(\"invoices\", InvoiceKey.class, ROWS)")
                        .replace("ORDERS, INVOICES", "ORDERS, NEXT")
                        .fromVersion2(PUT_INVOICE, PUT_INVOICE.replace("INVOICES", "NEXT"))
                        .fromVersion2(GET_INVOICE, GET_INVOICE.replace("INVOICES", "NEXT"))
                        .step("fill(2, INVOICES, NEXT, (key, invoice) -> Map.of(key, invoice))"));
    }

    private void commands() {
        renameCommand("a command", "Place");
        renameField("a command", "total");
        guided(
                "reorder the fields of a command",
                RELEASED.replace("int kind, int total", "int total, int kind")
                        .replace("request.kind(), request.price()", "request.price(), request.kind()"));

        Build added = RELEASED.replace("record Cancel(int id", "$0, int clerk");
        Build used = added.replace("new Cancel(id", "$0, 7");
        guided("add a field to a command", added.replace("new Cancel(id", "$0, 0"));
        careless("add a field to a command", used);
        careless("remove a field of a command", used, RELEASED);
        careless(
                "retype a field of a command",
                used,
                used.replace("int clerk", "String clerk").replace("id, 7", "id, \"Ann\""));
    }

    private void constants(String place, String type, String first, String rare, String last) {
        String declared = String.join(", ", first, rare, last);
        Build renamed = RELEASED.replace(rare, "RENAMED");
        String oldName = " @io.consenso.storage.rocksdb.state.KeyName(\"OLD\") @JsonProperty(\"OLD\")";
        guided("rename a constant in " + place, renamed.replace(" RENAMED,", oldName.replace("OLD", rare) + "$0"));
        careless("rename a constant in " + place, renamed);
        guided("add a constant in " + place, RELEASED.replace(declared, "$0, ADDED"));
        careless(
                "remove a constant in " + place,
                RELEASED.replace(declared, first + ", " + last).replace(type + "." + rare, type + "." + first));

        Build reordered = RELEASED.replace(declared, String.join(", ", first, last, rare));
        // Keys store the position of a constant, but JSON stores only its name.
        if (type.equals("State") || type.equals("Zone")) {
            careless("reorder the constants in " + place, reordered);
            careless("add a constant in " + place, RELEASED.replace(declared, "ADDED, $0"));
        } else {
            guided("reorder the constants in " + place, reordered);
        }
    }

    private void indexes() {
        String scan = "tables.scan(ORDERS.all()).filter(row -> row.getValue().customer() == wanted)";
        Build declared = nextIndex("\"by-customer\", Integer.class, Order::customer");
        Build added = declared.replace(scan, "tables.scan(NEXT.where(wanted))");
        Build migrated =
                declared.fromVersion2(scan, "tables.scan(NEXT.where(wanted))").step("index(2, NEXT)");
        guided("add an index", migrated);
        careless("add an index", added);
        careless("add an index to a past version", RELEASED.withVersion(2), migrated);
        guided("reorder indexes", added, added.replace("BY_STATE, NEXT", "NEXT, BY_STATE"));
        guided("remove an index", added, declared.step("drop(2, NEXT)"));
        careless("remove an index", added, RELEASED);

        guided(
                "rename an index",
                nextIndex("\"by-status\", State.class, Order::state")
                        .fromVersion2(SCAN_INDEX, SCAN_INDEX.replace("BY_STATE", "NEXT"))
                        .step("index(2, NEXT)")
                        .step("drop(2, BY_STATE)"));
        careless("rename an index", RELEASED.replace("by-state", "by-status"));

        String byName = "String.class, order -> order.state().name()";
        guided(
                "retype an index",
                nextIndex("\"by-state\", " + byName)
                        .fromVersion2(SCAN_INDEX, "tables.scan(NEXT.where(STATES.get(wanted).name()))")
                        .step("index(2, NEXT)"));
        careless(
                "retype an index",
                RELEASED.replace("State.class, Order::state", byName).replace("STATES.get(wanted)", "$0.name()"));
    }

    private void timers() {
        renameCommand("the command of a timer", "Expire");
        renameField("a timer", "fee");
        guided(
                "rename a timer",
                RELEASED.fromVersion2("\"expire/\" + place.id()", "\"due/\" + place.id()")
                        .fromVersion2(
                                "context.cancel(\"expire/\" + cancel.id());",
                                "$0 context.cancel(\"due/\" + cancel.id());"));
        guided(
                "reorder the fields of a timer",
                RELEASED.replace("int id, int fee", "int fee, int id")
                        .replace("place.id(), place.total()", "place.total(), place.id()"));

        Build withField = RELEASED.replace("record Expire(", "$0int attempt, ");
        Build usedField = withField.replace("new Expire(", "$01, ");
        guided(
                "add a field to a timer",
                withField
                        .replace("new Expire(", "$0tables.version() < 2 ? 0 : 1, ")
                        .withVersion(2));
        careless("add a field to a timer", usedField);
        careless("remove a field of a timer", usedField, RELEASED);
        careless(
                "retype a field of a timer",
                usedField,
                usedField.replace("int attempt", "List<Integer> attempt").replace("Expire(1", "Expire(List.of(1)"));

        String newCharge = "new Charge(place.id(), place.total() + place.kind())";
        Build declared = RELEASED.declare("record Charge(int id, int euros) implements Command {}")
                .replace("return \"done\";", "if (command instanceof Charge c) charge(c.id(), c.euros(), tables); $0");
        Build added = declared.replace(NEW_TIMER, newCharge);
        guided("add a kind of timer", declared.fromVersion2(NEW_TIMER, newCharge));
        careless("add a kind of timer", added);
        guided("remove a kind of timer", added, added.fromVersion2(newCharge, NEW_TIMER));
        careless("remove a kind of timer", added, RELEASED);
    }

    private void steps() {
        String copy = "convert(2, FEES, FEES, (id, euros) -> euros)";
        Build migrated = RELEASED.step(copy);
        guided("add a step", migrated, inCents(migrated, 3));
        careless("add a step", migrated, inCents(migrated, 2));
        careless("add the first step to a past version", RELEASED.withVersion(2), inCents(RELEASED, 2));
        guided("reorder steps", inCents(migrated, 2), inCents(RELEASED, 2).step(copy));
        careless("remove a step", migrated, RELEASED.withVersion(2));
        careless("renumber a step", inCents(RELEASED, 2), inCents(RELEASED, 3));
        careless("retype a step", migrated, RELEASED.step("fill(2, FEES, FEES, (id, euros) -> Map.of(id, euros))"));
    }

    private void renameField(String place, String field) {
        Build renamed = RELEASED.replace("int " + field, "int renamed");
        if (renamed.source().contains(field + "()")) {
            renamed = renamed.replace(field + "()", "renamed()");
        }
        guided("rename a field of " + place, renamed.replace("int renamed", "@JsonProperty(\"" + field + "\") $0"));
        careless("rename a field of " + place, renamed);
    }

    private void renameCommand(String what, String name) {
        Build renamed = RELEASED.replace(name, "Renamed");
        guided("rename " + what, renamed.replace("record Renamed", "@JsonTypeName(\"" + name + "\") $0"));
        careless("rename " + what, renamed);
    }

    private static Build useNextForShelves(Build build, String key) {
        return build.fromVersion2(PUT_SHELF, "tables.put(NEXT, " + key + ", (long) euros);")
                .fromVersion2(GET_SHELF, "tables.get(NEXT, " + key + ")");
    }

    private static Build convertInvoices(String lastField, String lastValue) {
        String converted = "new Bill(invoice.amount(), invoice.payment()" + lastValue + ")";
        return RELEASED.declare("record Bill(int amount, Payment payment" + lastField + ") {}")
                .declareNext("Table<InvoiceKey, Bill>", "Table.of(\"invoices\", KEYS, Jackson2Codec.of(Bill.class))")
                .replace("ORDERS, INVOICES", "ORDERS, NEXT")
                .fromVersion2(PUT_INVOICE, "tables.put(NEXT, invoiceKey(id), " + converted + ");")
                .fromVersion2(
                        GET_INVOICE,
                        "tables.get(NEXT, invoiceKey(id)).map(b -> new Invoice(b.amount(), b.payment(), null))")
                .step("convert(2, INVOICES, NEXT, (key, invoice) -> " + converted + ")");
    }

    private static Build jsonKey(String fields, String values) {
        return RELEASED.replace("String series, int serial", fields).replace("\"A\", id", values);
    }

    private static Build nextIndex(String arguments) {
        return RELEASED.declareNext("TableIndex<?, Integer, Order>", "ORDERS.index(" + arguments + ")")
                .replace("List.of(BY_STATE", "$0, NEXT");
    }

    /** Returns a build that stores the prices of orders in cents from this version on. */
    private static Build inCents(Build build, int version) {
        String factor = "(tables.version() < " + version + " ? 1 : 100)";
        String conversion = "(id, old) -> new Order(old.customer(), old.price() * 100, old.state())";
        return build.replace("id % 5, euros", "$0 * " + factor)
                .replace("Order::price", "order -> order.price() / " + factor)
                .step("convert(" + version + ", ORDERS, ORDERS, " + conversion + ")")
                .withVersion(version);
    }

    private void guided(String name, Build next) {
        guided(name, RELEASED, next);
    }

    private void guided(String name, Build former, Build next) {
        all.add(new Change(name + " by the guide", true, former, next));
    }

    private void careless(String name, Build next) {
        careless(name, RELEASED, next);
    }

    private void careless(String name, Build former, Build next) {
        all.add(new Change(name + " carelessly", false, former, next));
    }
}
