using System.Buffers.Binary;
using System.Globalization;
using System.Numerics;
using System.Runtime.CompilerServices;
using System.Text.Unicode;
using Tsdb.Import.Columnar.Decoding;
using Tsdb.Import.Lines;
using Tsdb.Model.Time;

namespace Tsdb.Import.Columnar;

/// <summary>Reads the columns of a row group as arrays with an element per row. Used by one caller.</summary>
/// <remarks>A value is read exactly, or an <see cref="InvalidDataException"/> names its column.</remarks>
/// <param name="file">The file.</param>
/// <param name="group">The row group.</param>
/// <param name="rowsBefore">The rows before it, for messages.</param>
/// <param name="memory">Is charged for the values.</param>
/// <param name="cancellationToken">Cancels the reads.</param>
internal sealed class ColumnReader(Stream file, RowGroupChunks group, long rowsBefore, PassMemory memory, CancellationToken cancellationToken)
{
    private const long MaxValues = 50_000_000; // at about 40 bytes each in memory
    private const int MaxDecimalBytes = 128; // more is not within the range of a double
    private const int StringBytes = 24;
    private const long JulianDayOfEpoch = 2_440_588;

    private long _valueCount;

    public long RowCount => group.RowCount;

    /// <summary>Reads timestamps in nanoseconds, none of which may be missing or out of range.</summary>
    /// <param name="column">A column of timestamps, dates or integers.</param>
    /// <param name="integerUnitNs">The unit of integers; null if the user has not stated it.</param>
    public long[] ReadTimes(ParquetColumn column, long? integerUnitNs)
    {
        Int128?[] timesNs = ReadOptionalTimes(column, integerUnitNs);
        int invalid = Array.FindIndex(timesNs, time => !(time >= long.MinValue && time <= long.MaxValue));
        return invalid < 0
            ? Array.ConvertAll(timesNs, time => (long)time!.Value)
            : throw new InvalidDataException(
                $"in the column \"{column.Name}\", the time of row {rowsBefore + invalid + 1} is null, or not within the years 1678 to 2261");
    }

    /// <summary>Like <see cref="ReadTimes"/>, but a timestamp may be missing or out of range.</summary>
    public Int128?[] ReadOptionalTimes(ParquetColumn column, long? integerUnitNs)
    {
        if (column.Type.Form == ValueForm.Int96)
        {
            return ReadRows<Int128?>(column, bytes => FromInt96(bytes));
        }

        long unitNs = column.Kind == ColumnKind.Time
            ? column.Type.UnitNs
            : integerUnitNs ?? throw Invalid(column, "has integers; specify their unit with precision=s, ms, us or ns");
        return ReadRows<Int128?>(column, bytes => ToInteger(column, bytes) * unitNs);
    }

    /// <summary>Reads numbers; true is 1. An integer or a decimal that a double would round is an error.</summary>
    public double?[] ReadValues(ParquetColumn column) => column.Type switch
    {
        { Form: ValueForm.Half or ValueForm.Float } => ReadRows<double?>(column, bytes => ToDouble(bytes)),
        { Form: ValueForm.Decimal, Scale: > 0 } => Array.ConvertAll(ReadDecimals(column), number => WithoutRounding(column, number)),
        { Form: ValueForm.Decimal } => ReadRows<double?>(column, bytes => WithoutRounding(column, ToUnscaled(column, bytes))),
        _ => ReadRows<double?>(column, bytes => WithoutRounding(column, ToInteger(column, bytes))),
    };

    /// <summary>Reads numbers as <see cref="ReadValues"/> does, but rounds the fractions of decimals.</summary>
    public double?[] ReadRoundedValues(ParquetColumn column) =>
        column.Type is { Form: ValueForm.Decimal, Scale: > 0 } ? Array.ConvertAll(ReadDecimals(column), number => number?.Nearest) : ReadValues(column);

    public DecimalNumber?[] ReadDecimals(ParquetColumn column) =>
        ReadRows<DecimalNumber?>(column, bytes => DecimalNumber.Of(ToUnscaled(column, bytes), column.Type.Scale));

    /// <summary>Reads strings, UUIDs, integers or Booleans as text.</summary>
    public string?[] ReadTexts(ParquetColumn column) => ReadRows(column, bytes =>
    {
        memory.Reserve(StringBytes + ((long)sizeof(char) * bytes.Length));
        return ToText(column, bytes);
    });

    /// <summary>Reads the keys and the values of a map. A map that is null or empty has one entry of nulls.</summary>
    public (ArraySegment<string?>[] Keys, ArraySegment<string?>[] Values) ReadMap(ParquetColumn column)
    {
        ChunkReader<string> keys = Read(column, column.Leaves[0], bytes => ToText(column, bytes));
        ChunkReader<string> values = Read(column, column.Leaves[1], bytes => ToText(column, bytes));
        if (keys.RowStarts is not [0, ..] || !keys.RowStarts.SequenceEqual(values.RowStarts) || keys.Values.Length != values.Values.Length)
        {
            throw Invalid(column, "is corrupt: its keys and values do not match");
        }

        Range[] rows = [.. keys.RowStarts.Zip([.. keys.RowStarts.Skip(1), keys.Values.Length], (start, end) => start..end)];
        return (Slice(keys.Values), Slice(values.Values));

        ArraySegment<string?>[] Slice(ArraySegment<string?> entries) => Array.ConvertAll(OnePerRow(column, rows), row => entries[row]);
    }

    private static InvalidDataException Invalid(ParquetColumn column, string predicate) => new($"the column \"{column.Name}\" {predicate}");

    private static Int128 FromInt96(ReadOnlySpan<byte> bytes)
    {
        Int128 days = BinaryPrimitives.ReadInt32LittleEndian(bytes[sizeof(long)..]) - JulianDayOfEpoch;
        return (days * TimeSpan.SecondsPerDay * Timestamps.NsPerSecond) + BinaryPrimitives.ReadInt64LittleEndian(bytes);
    }

    private static Int128 ToInteger(ParquetColumn column, ReadOnlySpan<byte> bytes)
    {
        Int128 signed = bytes.Length switch
        {
            sizeof(bool) => bytes[0],
            sizeof(int) => BinaryPrimitives.ReadInt32LittleEndian(bytes),
            _ => BinaryPrimitives.ReadInt64LittleEndian(bytes),
        };
        return column.Type.Form == ValueForm.Unsigned ? signed & ((Int128.One << column.Type.Bits) - 1) : signed;
    }

    private static double ToDouble(ReadOnlySpan<byte> bytes) => bytes.Length switch
    {
        sizeof(double) => BinaryPrimitives.ReadDoubleLittleEndian(bytes),
        sizeof(float) => BinaryPrimitives.ReadSingleLittleEndian(bytes),
        _ => (double)BinaryPrimitives.ReadHalfLittleEndian(bytes),
    };

    private static BigInteger ToUnscaled(ParquetColumn column, ReadOnlySpan<byte> bytes) => bytes.Length is > 0 and <= MaxDecimalBytes
        ? new BigInteger(bytes, isUnsigned: false, isBigEndian: column.Leaves[0].Type is not (StoredType.INT32 or StoredType.INT64))
        : throw Invalid(column, $"has a decimal of {bytes.Length} bytes instead of 1 to {MaxDecimalBytes}");

    private static double WithoutRounding<T>(ParquetColumn column, T integer)
        where T : IBinaryInteger<T>
    {
        double value = double.CreateChecked(integer);
        return T.CreateChecked(value) == integer
            ? value
            : throw new InvalidDataException($"the integer {integer} in the column \"{column.Name}\" would be rounded; cast the column to DOUBLE");
    }

    private static double? WithoutRounding(ParquetColumn column, DecimalNumber? number) => number?.ExactText is { } text
        ? throw new InvalidDataException(
            $"the decimal {text} in the column \"{column.Name}\" would be rounded; to accept that, give it the role metric with format=COLUMNS")
        : number?.Nearest;

    private static string ToText(ParquetColumn column, ReadOnlySpan<byte> bytes) => column.Type.Form switch
    {
        ValueForm.String => Utf8.IsValid(bytes) ? System.Text.Encoding.UTF8.GetString(bytes) : throw Invalid(column, "has a string that is not UTF-8"),
        ValueForm.Uuid => new Guid(bytes, bigEndian: true).ToString(),
        ValueForm.Boolean => bytes[0] == 1 ? "true" : "false",
        _ => ToInteger(column, bytes).ToString(CultureInfo.InvariantCulture),
    };

    private T?[] ReadRows<T>(ParquetColumn column, Func<ReadOnlySpan<byte>, T> convert) => OnePerRow(column, Read(column, column.Leaves[0], convert).Values);

    private T[] OnePerRow<T>(ParquetColumn column, T[] rows) =>
        rows.Length == RowCount ? rows : throw Invalid(column, "is corrupt: it does not have a value for each row");

    private ChunkReader<T> Read<T>(ParquetColumn column, LeafColumn leaf, Func<ReadOnlySpan<byte>, T> convert)
    {
        try
        {
            var chunk = ChunkLocation.Of(group.Chunks.ElementAtOrDefault(leaf.Index) ?? throw new FormatException("a row group lacks it"), leaf);
            if (chunk.ValueCount > MaxValues - _valueCount)
            {
                throw Invalid(column, $"brings a row group to more than {MaxValues:N0} values; write the file with smaller row groups");
            }

            _valueCount += chunk.ValueCount;
            memory.Reserve(chunk.ValueCount * Unsafe.SizeOf<T>());
            var reader = new ChunkReader<T>(chunk, leaf, convert, memory);
            reader.Read(file, cancellationToken);
            return reader;
        }
        catch (FormatException failure)
        {
            throw Invalid(column, $"is corrupt in the row group that starts at row {rowsBefore + 1}: {failure.Message}");
        }
        catch (EndOfStreamException)
        {
            throw Invalid(column, $"is corrupt in the row group that starts at row {rowsBefore + 1}: a page is not within the file");
        }
        catch (NotSupportedException feature)
        {
            throw Invalid(column, $"has {feature.Message}, which is not supported");
        }
    }
}
