// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.internal.json;

import java.io.IOException;
import java.lang.reflect.Member;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Tells {@link TypeCheck} how a configured mapper treats a type.
 *
 * @param <J> the library's class for a type with its arguments
 */
public interface TypeModel<J> {
    /** What writes the values of a type. */
    enum Writer {
        /** The library writes each field. */
        FIELDS,
        /** The library writes the {@link TypeModel#content}: of an array, collection, map, optional or wrapper. */
        CONTENT,
        /** The library has a format of its own for a class of the JDK or of the library. */
        LIBRARY,
        /** The application has chosen a serializer. */
        APPLICATION
    }

    /** A class of a hierarchy, with its stored name. */
    record Subtype<J>(String name, J type) {}

    /** A field with its stored name. It has no type if the application has chosen a serializer for it. */
    record Field<J>(String name, Optional<J> type) {}

    Class<?> raw(J type);

    /** Returns the type and its known subtypes. Returns none if values are stored without the name of their class. */
    List<Subtype<J>> hierarchy(J type) throws IOException;

    Writer writer(J type) throws IOException;

    J content(J type);

    /** Returns the type of the keys of a map, unless the application has chosen a serializer for them. */
    Optional<J> key(J type) throws IOException;

    List<Field<J>> writtenFields(J type) throws IOException;

    /** Returns the stored names of the fields that the constructor takes. */
    Set<String> readFields(J type) throws IOException;

    /** Returns the constructor or method that takes the fields, unless a deserializer of the application reads them. */
    Optional<Member> creator(J type) throws IOException;

    boolean canCreate(J type) throws IOException;

    /** Returns the JSON of a value. */
    String text(J type, Object value) throws IOException;

    /** Encodes the value and decodes it again. */
    Object copy(J type, Object value) throws IOException;
}
