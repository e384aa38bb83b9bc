using System.Collections;
using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using System.Text.Json;
using Tsdb.Model.Schema;

namespace Tsdb.Model.Records;

/// <summary>Encodes a record with all properties of its own type if it can, and otherwise with those of <typeparamref name="T"/>. Thread-safe.</summary>
/// <remarks>Release 0.4.0 wrote only the declared type, so nothing that a subclass adds may fail a write.</remarks>
internal static class RecordEncoder<[DynamicallyAccessedMembers(ApiArguments.RecordMembers)] T>
{
    private static readonly ConcurrentDictionary<Type, Subclass> Subclasses = new();

    // Other structs are not boxed for the test.
    private static readonly bool MayBeDictionary = typeof(T) == typeof(object) || typeof(T) == typeof(JsonElement) || typeof(T) == typeof(DictionaryRow)
        || typeof(T).IsAssignableTo(typeof(IEnumerable));

    private static RecordWriter<T>? _declared; // not from a static constructor, which would wrap the error of an invalid type

    private static RecordWriter<T> Declared => _declared ??= new RecordWriter<T>(typeof(T));

    /// <summary>Returns the line of a record; the caller disposes it.</summary>
    /// <param name="record">The record.</param>
    /// <param name="clock">The time of a record that has none.</param>
    /// <param name="notices">Receives the hints of the type, and one if the properties of a subclass are omitted.</param>
    /// <param name="options">The measurement, and the tags of a dictionary; null for those of the type.</param>
    /// <exception cref="ArgumentException">The type cannot be mapped, or a line cannot hold the record.</exception>
    public static RecordLine Encode(T record, WriteClock clock, Notices notices, TsdbWriteOptions? options = null)
    {
        if (!typeof(T).IsValueType)
        {
            ArgumentNullException.ThrowIfNull(record);
        }

        if (MayBeDictionary && RowOf(record!, options) is { } row)
        {
            RecordLine line = row.Encode(clock);
            foreach (string hint in row.Hints())
            {
                notices.Report(hint);
            }

            return line;
        }

        if (options?.Tags.Count > 0)
        {
            throw new ArgumentException($"The option Tags applies only to dictionaries. Give the properties of {typeof(T).Name} [TsdbTag], or a TsdbMapping.");
        }

        string? measurement = options?.Measurement;
        if (typeof(T).IsValueType || record!.GetType() == typeof(T))
        {
            return Declared.Encode(record, clock, notices, measurement);
        }

        Subclass subclass = Subclasses.GetOrAdd(record.GetType(), Map);
        if (subclass.Writer is null)
        {
            return EncodeWithoutSubclass(record, clock, notices, measurement, subclass.Fault);
        }

        try
        {
            return subclass.Writer.Encode(record, clock, notices, measurement);
        }
        catch (Exception error) when (error is not OutOfMemoryException) // a value that a line cannot hold, or a getter that throws
        {
            try
            {
                return EncodeWithoutSubclass(record, clock, notices, measurement, error.Message);
            }
            catch (ArgumentException)
            {
                // The fault is in the declared type too, or that has no field, as with `object`. The first error names the property.
            }

            throw;
        }
    }

    private static DictionaryRow? RowOf(object record, TsdbWriteOptions? options) =>
        record as DictionaryRow ?? (DictionaryRow.IsDictionary(record) ? new DictionaryRow(record, options ?? new TsdbWriteOptions()) : null);

    private static Subclass Map(Type type)
    {
        try
        {
            return new Subclass(new RecordWriter<T>(type), Fault: "");
        }
        catch (ArgumentException error)
        {
            return new Subclass(Writer: null, error.Message);
        }
    }

    private static RecordLine EncodeWithoutSubclass(T record, WriteClock clock, Notices notices, string? measurement, string fault)
    {
        try
        {
            RecordLine line = Declared.Encode(record, clock, notices, measurement);
            string topic = $"{QueryHint.Prefix}A {record!.GetType().Name} was stored as a {typeof(T).Name}, without the properties that it adds.";
            notices.Report($"{topic} {fault}", topic);
            return line;
        }
        catch (ArgumentException error)
        {
            throw new ArgumentException($"{fault} Nor can the record be stored as a {typeof(T).Name}: {error.Message}", error);
        }
    }

    /// <summary>The writer of a subclass, or the reason that it has none.</summary>
    private sealed record Subclass(RecordWriter<T>? Writer, string Fault);
}
