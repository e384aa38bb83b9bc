using System.Diagnostics.CodeAnalysis;
using System.Text;
using Tsdb.Model.Duplicates;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;

namespace Tsdb.Model.Records;

/// <summary>Encodes the properties of one type, which is or derives from <typeparamref name="T"/>, as line protocol. Thread-safe.</summary>
/// <remarks>
/// The most common property types are read without allocating, by delegates whose types are all named here, so that Native AOT has compiled them.
/// Other values are boxed.
/// </remarks>
internal sealed class RecordWriter<[DynamicallyAccessedMembers(ApiArguments.RecordMembers)] T>
{
    private static readonly string Name = typeof(T).Name;

    private readonly Column[] _tags;
    private readonly Column[] _fields;
    private readonly Func<T, DateTimeOffset?> _time;
    private readonly RecordProperty? _timeProperty;
    private readonly Type _measurementType;
    private readonly Type? _namingType;
    private readonly TsdbDuplicates? _duplicates;
    private byte[]? _measurement; // found at its first use, because a type that is always written under a given name needs none
    private RecordProperty[]? _unchecked; // those of a type without a time, until a record has shown that none of them is a Unix time

    /// <exception cref="ArgumentException">The type cannot be mapped.</exception>
    public RecordWriter(Type actual)
    {
        // What a generated proxy adds, as for lazy loading, is not data.
        while (actual != typeof(T) && actual.Assembly.IsDynamic)
        {
            actual = actual.BaseType!.IsAssignableTo(typeof(T)) ? actual.BaseType : typeof(T);
        }

        RecordProperty[] properties = RecordType.PropertiesOf(typeof(T), actual);
        _measurementType = typeof(T) == typeof(object) ? actual : typeof(T);
        MappingChecks.Check(actual, properties);
        _namingType = RecordAttributes.Find<TsdbMeasurementAttribute>(_measurementType) is null ? _measurementType : null;
        TsdbDuplicatesAttribute? stated = RecordAttributes.Find<TsdbDuplicatesAttribute>(actual) ?? RecordAttributes.Find<TsdbDuplicatesAttribute>(typeof(T));
        _duplicates = RuleChoice.Checked(stated?.Duplicates, "record");
        _tags = [.. properties.Where(property => property.IsTag).OrderBy(property => property.Column, StringComparer.Ordinal).Select(ColumnOf)];
        _fields = [.. properties.Where(property => property.IsField).Select(ColumnOf)];
        _timeProperty = properties.SingleOrDefault(property => property.IsTime);
        _unchecked = _timeProperty is null ? properties : null;
        _time = _timeProperty is null ? _ => null : TimeOf(_timeProperty);
        if (_timeProperty is not null && !IsDeclared(_timeProperty) && properties.FirstOrDefault(each => each.CanBeTime && IsDeclared(each)) is { } date)
        {
            throw new ArgumentException($"The properties {date} and {_timeProperty} are each the time of their type. Name one with [TsdbField].");
        }
    }

    private delegate TValue StructGetter<TValue>(ref T record);

    /// <summary>Returns the line of a record; the caller disposes it.</summary>
    /// <param name="record">The record.</param>
    /// <param name="clock">The time of a record that has none.</param>
    /// <param name="options">What replaces the attributes of the type; null for nothing.</param>
    /// <exception cref="ArgumentException">A line cannot hold the record.</exception>
    public RecordLine Encode(T record, WriteClock clock, TsdbWriteOptions? options)
    {
        string? measurement = options?.Measurement;
        var line = RecordLine.Rent(options?.ChosenDuplicates ?? _duplicates, measurement is null ? _namingType : null);
        if (measurement is null)
        {
            line.Append(_measurement ??= Encoding.UTF8.GetBytes(LineSyntax.EscapeMeasurement(RecordType.MeasurementOf(_measurementType))));
        }
        else if (!line.Measurement(measurement))
        {
            throw new ArgumentException(RecordLine.MeasurementRule, nameof(options));
        }

        Append(line, _tags, record, RecordLine.TagRule);
        line.StartFields();
        Append(line, _fields, record, RecordLine.FieldRule);
        line.EndFields(Name);
        if (_unchecked is { } properties)
        {
            MappingChecks.CheckFirstRecord(record!, properties);
            _unchecked = null;
        }

        line.End(_time(record) is { } time ? TimestampOf(time) : TimestampOfTheWrite(clock));
        return line;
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
        byte[] key = RecordLine.KeyOf(property.Column, $"{property}");
        return new Column(property, TypedAppender(property, key) ?? ((line, record) => AppendBoxed(line, key, property, property.GetValue(record!))));
    }

    private static bool IsDeclared(RecordProperty property) => typeof(T).IsAssignableTo(property.Info.DeclaringType);

    private static Func<RecordLine, T, bool>? TypedAppender(RecordProperty property, byte[] key) => Type.GetTypeCode(property.Type) switch
    {
        _ when !IsDeclared(property) || property.Values.HasConverter || property.Type.IsEnum => null,
        TypeCode.String when Getter<string?>(property) is var get =>
            property.IsTag ? (line, record) => line.Tag(key, get(record)) : (line, record) => line.Field(key, get(record)),
        _ when property.IsTag => null,
        TypeCode.Double when Optional<double>(property) is var get => (line, record) => line.Field(key, get(record)),
        TypeCode.Single when Optional<float>(property) is var get =>
            (line, record) => get(record) is not { } value || line.Field(key, NumberCodecs.Widen(value)),
        TypeCode.Int64 when Optional<long>(property) is var get => (line, record) => line.Field(key, get(record)),
        TypeCode.Int32 when Optional<int>(property) is var get => (line, record) => line.Field(key, (long?)get(record)),
        TypeCode.UInt64 when Optional<ulong>(property) is var get => (line, record) => line.Field(key, get(record)),
        TypeCode.Boolean when Optional<bool>(property) is var get => (line, record) => line.Field(key, get(record)),
        _ => null,
    };

    private static bool AppendBoxed(RecordLine line, byte[] key, RecordProperty property, object? value)
    {
        if (value is null)
        {
            return property.IsNullable || property.IsString ? true : throw new ArgumentException($"The property {property} is null, but not nullable.");
        }

        if (!property.IsTag)
        {
            return line.Field(key, property.Values.ToField(value));
        }

        string text = property.Values.ToTag(value);
        return text is not "" || property.IsString
            ? line.Tag(key, text)
            : throw new ArgumentException($"The value of {property} cannot be stored: its text is empty, which means that a tag is absent.");
    }

    private static Func<T, DateTimeOffset?> TimeOf(RecordProperty property)
    {
        string name = $"{property}";
        if (!IsDeclared(property) || property.Values.HasConverter || property.Type == typeof(DateOnly))
        {
            return record => (property.GetValue(record!) is { } value ? property.Values.ToStored(value) : null) switch
            {
                DateTime time => ApiArguments.Time(time, name),
                DateOnly date => ApiArguments.Time(date),
                var stored => (DateTimeOffset?)stored,
            };
        }

        if (property.Type == typeof(DateTimeOffset))
        {
            return Optional<DateTimeOffset>(property);
        }

        Func<T, DateTime?> get = Optional<DateTime>(property);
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

    // A ticket whose only date is ClosedAt would read back as closed at the time of the write.
    private long TimestampOfTheWrite(WriteClock clock) => _timeProperty is null or { OwnColumn: RecordProperty.TimeColumn or "timestamp" }
        ? clock.NextNs()
        : throw new ArgumentException(
            $"The property {_timeProperty} is null. As the only date it is the time of its record, so it would read back as the time of the write. " +
            $"If that is meant, give it [TsdbField(\"time\")]. If it is a field, give it [TsdbField(\"{_timeProperty.OwnColumn}\")].");

    private long TimestampOf(DateTimeOffset time)
    {
        try
        {
            return Timestamps.FromDateTimeOffset(time);
        }
        catch (OverflowException error)
        {
            throw new OverflowException($"The value of {_timeProperty} cannot be stored. {error.Message}", error);
        }
    }

    private sealed record Column(RecordProperty Property, Func<RecordLine, T, bool> TryAppend);
}
