using System.Globalization;
using Parquet;
using Parquet.Schema;
using Tsdb.Model.Time;
using StoredType = Parquet.Meta.Type;

namespace Tsdb.Tool.Columnar;

/// <summary>Reads the columns of a row group as arrays with an element per row. Used by one caller.</summary>
/// <param name="group">The row group.</param>
/// <param name="rowsBefore">The rows before it, for messages.</param>
/// <param name="cancellationToken">Cancels the reads.</param>
internal sealed class ColumnReader(ParquetRowGroupReader group, long rowsBefore, CancellationToken cancellationToken)
{
    /// <summary>Reads timestamps in nanoseconds.</summary>
    /// <param name="field">A column of timestamps, dates or integers.</param>
    /// <param name="integerUnitNs">The unit of integers; null if the user has not stated it.</param>
    /// <exception cref="InvalidDataException">A timestamp is missing or out of range.</exception>
    public async Task<long[]> ReadTimesAsync(DataField field, long? integerUnitNs)
    {
        Int128?[] timesNs = await ReadOptionalTimesAsync(field, integerUnitNs);
        int invalid = Array.FindIndex(timesNs, time => !(time >= long.MinValue && time <= long.MaxValue));
        return invalid < 0
            ? Array.ConvertAll(timesNs, time => (long)time!.Value)
            : throw new InvalidDataException($"the time of row {rowsBefore + invalid + 1} is null, or not within the years 1678 to 2261");
    }

    /// <summary>Like <see cref="ReadTimesAsync"/>, but a timestamp may be missing or out of range.</summary>
    public async Task<Int128?[]> ReadOptionalTimesAsync(DataField field, long? integerUnitNs)
    {
        Int128?[] timesNs;
        if (field.SchemaElement!.Type == StoredType.INT96)
        {
            timesNs = await ReadRowsAsync<DateTime, Int128?>(field, time => (Int128)(time - DateTime.UnixEpoch).Ticks * TimeSpan.NanosecondsPerTick);
        }
        else
        {
            long unitNs = field switch
            {
                DateTimeDataField { DateTimeFormat: DateTimeFormat.Date } => TimeSpan.SecondsPerDay * Timestamps.NsPerSecond,
                DateTimeDataField { Unit: DateTimeTimeUnit.Millis } => Timestamps.NsPerMillisecond,
                DateTimeDataField { Unit: DateTimeTimeUnit.Micros } => 1000,
                DateTimeDataField => 1,
                _ => integerUnitNs ?? throw new InvalidDataException($"the column \"{field.Name}\" has integers; state their unit with --precision"),
            };
            timesNs = await ReadIntegersAsync<Int128?>(field, time => time * unitNs);
        }

        return timesNs;
    }

    /// <summary>Reads values; true is 1.</summary>
    /// <exception cref="InvalidDataException">An integer would be rounded.</exception>
    public Task<double?[]> ReadValuesAsync(DataField field) => Type.GetTypeCode(field.ClrType) switch
    {
        TypeCode.Double => ReadRowsAsync<double, double?>(field, value => value),
        TypeCode.Single => ReadRowsAsync<float, double?>(field, value => value),
        TypeCode.Decimal when field.SchemaElement is { Type: StoredType.INT32 or StoredType.INT64, Scale: var scale } =>
            ReadIntegersAsync<double?>(field, digits => Nearest($"{digits}e-{scale ?? 0}")),
        TypeCode.Decimal => ReadRowsAsync<decimal, double?>(field, value => Nearest($"{value}")),
        _ => ReadIntegersAsync<double?>(field, value => (Int128)(double)value == value
            ? (double)value
            : throw new InvalidDataException($"the integer {value} in the column \"{field.Name}\" would be rounded; cast the column to DOUBLE")),
    };

    /// <summary>Reads strings, UUIDs or integers as text; null is empty.</summary>
    public Task<ReadOnlyMemory<char>[]> ReadTextsAsync(DataField field) =>
        ColumnKinds.IsString(field) ? ReadRowsAsync<ReadOnlyMemory<char>, ReadOnlyMemory<char>>(field, text => text)
        : field.ClrType == typeof(Guid) ? ReadRowsAsync<Guid, ReadOnlyMemory<char>>(field, id => id.ToString().AsMemory())
        : field.ClrType == typeof(bool) ? ReadRowsAsync<bool, ReadOnlyMemory<char>>(field, flag => (flag ? "true" : "false").AsMemory())
        : ReadIntegersAsync(field, number => number.ToString(CultureInfo.InvariantCulture).AsMemory());

    /// <summary>Reads the keys or the values of a map; null is empty, and an empty map has one empty entry.</summary>
    public async Task<ArraySegment<ReadOnlyMemory<char>>[]> ReadEntriesAsync(Field field)
    {
        int[] repetitions = new int[CountOf((DataField)field)];
        ReadOnlyMemory<char>[] texts = await ReadAsync<ReadOnlyMemory<char>, ReadOnlyMemory<char>>((DataField)field, text => text, repetitions);
        var rows = new List<ArraySegment<ReadOnlyMemory<char>>>();
        for (int start = 0, end; start < texts.Length; start = end)
        {
            end = Array.IndexOf(repetitions, 0, start + 1) is >= 0 and int next ? next : texts.Length;
            rows.Add(new(texts, start, end - start));
        }

        return OnePerRow(field, rows.ToArray());
    }

    // Reads the stored integers, because Parquet.Net drops the nanoseconds of timestamps, and decodes the delta encoding only for plain integers.
    private Task<TResult?[]> ReadIntegersAsync<TResult>(DataField field, Func<Int128, TResult> convert) => field.SchemaElement!.Type switch
    {
        StoredType.BOOLEAN => ReadRowsAsync<bool, TResult>(field, value => convert(value ? 1 : 0)),
        StoredType.INT32 => ReadRowsAsync<int, TResult>(As<int>(field), value => convert(field.ClrType == typeof(uint) ? (uint)value : (Int128)value)),
        _ => ReadRowsAsync<long, TResult>(As<long>(field), value => convert(field.ClrType == typeof(ulong) ? (ulong)value : (Int128)value)),
    };

    private async Task<TResult?[]> ReadRowsAsync<T, TResult>(DataField field, Func<T, TResult> convert)
        where T : struct => OnePerRow(field, await ReadAsync(field, convert, repetitions: null));

    // Parquet stores only the values that are not null; this returns them with their gaps.
    private async Task<TResult?[]> ReadAsync<T, TResult>(DataField field, Func<T, TResult> convert, int[]? repetitions)
        where T : struct
    {
        var stored = new T[CountOf(field)];
        int[] definitions = new int[stored.Length];
        await group.ReadRawAsync<T>(field, stored, definitions, repetitions?.AsMemory(), cancellationToken);
        var results = new TResult?[stored.Length];
        for (int i = 0, next = 0; i < results.Length; i++)
        {
            results[i] = definitions[i] == field.MaxDefinitionLevel ? convert(stored[next++]) : default;
        }

        return results;
    }

    private long CountOf(DataField field) => group.GetMetadata(field)?.MetaData?.NumValues ?? throw Corrupt(field);

    private T[] OnePerRow<T>(Field field, T[] rows) => rows.Length == group.RowCount ? rows : throw Corrupt(field);

    private static DataField As<T>(DataField field) => new ParquetSchema(new DataField<T>(field.Name, field.IsNullable)).DataFields[0];

    // Through text, because a division or a cast would round twice.
    private static double Nearest(FormattableString number) => double.Parse(FormattableString.Invariant(number), CultureInfo.InvariantCulture);

    private static InvalidDataException Corrupt(Field field) => new($"the file is corrupt: the column \"{field.Name}\" does not have a value for each row");
}
