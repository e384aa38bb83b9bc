using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;
using System.Text;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;

namespace Tsdb.Model.Records;

/// <summary>Encodes records as line protocol, without allocating unless a string needs escapes. Immutable.</summary>
/// <remarks>Every delegate type is named here, for a closed list of property types, so Native AOT has compiled them all.</remarks>
internal sealed class RecordWriter<[DynamicallyAccessedMembers(ApiArguments.RecordMembers)] T>
{
    private const int MaxMultilineBytes = 1 << 20; // the default limit of a line

    private static RecordWriter<T>? _cached; // not from a static constructor, which would wrap the error of an invalid type

    private readonly Column[] _tags;
    private readonly Column[] _fields;
    private readonly Func<T, DateTimeOffset?> _time;
    private byte[]? _measurement; // found at its first use, because a type that is always written under a given name needs none

    private RecordWriter()
    {
        RecordProperty[] properties = RecordType.PropertiesOf(typeof(T));
        _tags = [.. properties.Where(property => property.IsTag).OrderBy(property => property.Column, StringComparer.Ordinal).Select(ColumnOf)];
        _fields = [.. properties.Where(property => property is { IsTag: false, IsTime: false }).Select(ColumnOf)];
        _time = TimeOf(properties.SingleOrDefault(property => property.IsTime));
    }

    private delegate TValue StructGetter<TValue>(ref T record);

    /// <summary>Returns the line of a record; the caller disposes it.</summary>
    /// <param name="record">The record.</param>
    /// <param name="clock">The time of a record that has none.</param>
    /// <param name="measurement">The measurement; null for that of the type.</param>
    /// <exception cref="ArgumentException">The type cannot be mapped, or a line cannot hold the record.</exception>
    public static RecordLine Encode(T record, WriteClock clock, string? measurement = null)
    {
        if (!typeof(T).IsValueType)
        {
            ArgumentNullException.ThrowIfNull(record);
        }

        RecordWriter<T> writer = _cached ??= new RecordWriter<T>();
        var line = RecordLine.Rent();
        if (measurement is null)
        {
            line.Append(writer._measurement ??= Encoding.UTF8.GetBytes(LineSyntax.EscapeMeasurement(RecordType.MeasurementOf(typeof(T)))));
        }
        else if (!line.Measurement(measurement))
        {
            throw new ArgumentException(
                "A measurement must not be empty, start with #, contain a control character, or end with a backslash.", nameof(measurement));
        }

        Append(line, writer._tags, record, "a tag cannot contain a line break or an unpaired surrogate, or end with a backslash");
        int fieldsAt = line.Text.Length;
        Append(line, writer._fields, record, "a number must be finite, and a string cannot contain an unpaired surrogate");
        if (line.Text.Length == fieldsAt)
        {
            throw new ArgumentException($"The {typeof(T).Name} has no field with a value, so nothing would be stored.", nameof(record));
        }

        line.StartFieldsAt(fieldsAt);
        line.End(writer._time(record) is { } time ? Timestamps.FromDateTimeOffset(time) : clock.NextNs());

        // A server up to 0.4.0 resumes at the next line feed when it rejects a line for its length, and would take the rest of a string for lines.
        return line.Text.Length <= MaxMultilineBytes || !line.Text[..^1].Contains((byte)'\n') ? line : throw new ArgumentException(
            $"The {typeof(T).Name} has a string with a line break, and is longer than the limit of {MaxMultilineBytes} bytes.", nameof(record));
    }

    private static void Append(RecordLine line, Column[] columns, T record, string rule)
    {
        foreach (Column column in columns)
        {
            if (!column.TryAppend(line, record))
            {
                throw new ArgumentException($"The value of {column.Property} cannot be stored: {rule}.", nameof(record));
            }
        }
    }

    private static Column ColumnOf(RecordProperty property)
    {
        byte[] key = LineSyntax.IsKey(property.Column)
            ? Encoding.UTF8.GetBytes($",{LineSyntax.EscapeName(property.Column)}=")
            : throw new ArgumentException($"The name of {property} must not be empty, contain a control character, or end with a backslash.");
        return new Column(property, Type.GetTypeCode(property.Type) switch
        {
            TypeCode.String when Getter<string?>(property) is var get =>
                property.IsTag ? (line, record) => line.Tag(key, get(record)) : (line, record) => line.Field(key, get(record)),
            TypeCode.Double when Optional<double>(property) is var get => (line, record) => line.Field(key, get(record)),
            TypeCode.Single when Optional<float>(property) is var get => (line, record) => line.Field(key, get(record)),
            TypeCode.Int64 when Optional<long>(property) is var get => (line, record) => line.Field(key, get(record)),
            TypeCode.Int32 when Optional<int>(property) is var get => (line, record) => line.Field(key, (long?)get(record)),
            TypeCode.UInt64 when Optional<ulong>(property) is var get => (line, record) => line.Field(key, get(record)),
            TypeCode.Boolean when Optional<bool>(property) is var get => (line, record) => line.Field(key, get(record)),
            _ => throw new UnreachableException(),
        });
    }

    private static Func<T, DateTimeOffset?> TimeOf(RecordProperty? property)
    {
        if (property?.Type != typeof(DateTime))
        {
            return property is null ? _ => null : Optional<DateTimeOffset>(property);
        }

        (Func<T, DateTime?> get, string name) = (Optional<DateTime>(property), $"{property}");
        return record => get(record) is { } time ? ApiArguments.Time(time, name) : null;
    }

    private static Func<T, TValue?> Optional<TValue>(RecordProperty property)
        where TValue : struct
    {
        if (property.Info.PropertyType != typeof(TValue))
        {
            return Getter<TValue?>(property);
        }

        Func<T, TValue> get = Getter<TValue>(property);
        return record => get(record);
    }

    private static Func<T, TValue> Getter<TValue>(RecordProperty property)
    {
        if (!typeof(T).IsValueType)
        {
            return property.Info.GetMethod!.CreateDelegate<Func<T, TValue>>();
        }

        StructGetter<TValue> get = property.Info.GetMethod!.CreateDelegate<StructGetter<TValue>>();
        return record => get(ref record);
    }

    private sealed record Column(RecordProperty Property, Func<RecordLine, T, bool> TryAppend);
}
