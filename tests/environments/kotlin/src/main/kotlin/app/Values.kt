// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package app

import com.fasterxml.jackson.annotation.JsonIgnore
import com.fasterxml.jackson.annotation.JsonInclude

sealed interface Value {
    companion object None : Value
}

object Blocked : Value

data object Closed : Value

data class Pay(val cents: Long, val fee: Long = 150, val isUrgent: Boolean = true, val currency: String? = "EUR") : Value {
    @get:JsonIgnore
    val total get() = cents + fee
}

/** One default depends on another, and the defaults alone are invalid. */
data class Span(val from: Int = 1, val until: Int = from - 1) : Value {
    init {
        require(from <= until)
    }
}

@JvmRecord
data class Retry(val attempts: Int = 3, val share: Double = 0.5, val mark: Char = 'x', val limit: Int? = 0) : Value

data class Tags(@get:JsonInclude(JsonInclude.Include.NON_EMPTY) val names: List<String> = listOf("new")) : Value

@JvmInline
value class Cents(val amount: Long)

data class Price(val net: Cents = Cents(99)) : Value

data class Batch(val all: Set<Value>, val byName: Map<String, Pay> = emptyMap(), val state: Value? = Blocked) : Value

val FREE = Pay(1000, 0, false, null)

val VALUES = listOf(
    FREE,
    Pay(0),
    Pay(1000),
    Blocked,
    Closed,
    Value.None,
    Span(0, 0),
    Retry(),
    Retry(0, 0.0, '\u0000', null),
    Tags(),
    Tags(emptyList()),
    Price(Cents(0)),
    Batch(setOf(FREE, Pay(1000), Blocked), mapOf("free" to FREE), null),
)
