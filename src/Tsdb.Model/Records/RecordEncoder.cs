using System.Collections;
using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Tsdb.Model.Records;

/// <summary>Encodes a record with all properties of its own type, which is or derives from <typeparamref name="T"/>. Thread-safe.</summary>
internal static class RecordEncoder<[DynamicallyAccessedMembers(ApiArguments.RecordMembers)] T>
{
    private static readonly ConcurrentDictionary<Type, RecordWriter<T>> Subclasses = new();

    // Other structs are not boxed for the test.
    private static readonly bool MayBeDictionary = typeof(T) == typeof(object) || typeof(T) == typeof(DictionaryRow) || typeof(T) == typeof(JsonElement)
        || typeof(T) == typeof(JsonDocument) || typeof(T) == typeof(JsonNode) || typeof(T).IsAssignableTo(typeof(IEnumerable));

    private static RecordWriter<T>? _declared; // not from a static constructor, which would wrap the error of an invalid type

    private static RecordWriter<T> Declared => _declared ??= new RecordWriter<T>(typeof(T));

    /// <summary>Returns the line of a record; the caller disposes it.</summary>
    /// <param name="record">The record.</param>
    /// <param name="clock">The time of a record that has none.</param>
    /// <param name="options">What replaces the attributes of the type, and the roles of a dictionary's keys; null for none.</param>
    /// <exception cref="ArgumentException">The type cannot be mapped, or a line cannot hold the record.</exception>
    public static RecordLine Encode(T record, WriteClock clock, TsdbWriteOptions? options = null)
    {
        if (!typeof(T).IsValueType)
        {
            ArgumentNullException.ThrowIfNull(record);
        }

        if (MayBeDictionary && RowOf(record!, options) is { } row)
        {
            return row.Encode(clock);
        }

        if (options?.Tags.Count > 0 || options?.TimeKey is not null)
        {
            throw new ArgumentException(
                $"The options Tags and TimeKey apply only to dictionaries. Give the properties of {typeof(T).Name} attributes, or a TsdbMapping.");
        }

        bool isDeclared = typeof(T).IsValueType || record!.GetType() == typeof(T);
        RecordWriter<T> writer = isDeclared ? Declared : Subclasses.GetOrAdd(record!.GetType(), static type => new RecordWriter<T>(type));
        return writer.Encode(record, clock, options);
    }

    private static DictionaryRow? RowOf(object record, TsdbWriteOptions? options) =>
        record as DictionaryRow ?? (DictionaryRow.IsDictionary(record) ? new DictionaryRow(record, options ?? new TsdbWriteOptions()) : null);
}
