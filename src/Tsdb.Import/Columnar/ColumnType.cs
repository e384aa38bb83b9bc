using Tsdb.Import.Columnar.Decoding;
using Tsdb.Model.Time;

namespace Tsdb.Import.Columnar;

/// <summary>What the bytes of a value mean, by <c>LogicalTypes.md</c> of apache/parquet-format.</summary>
internal sealed record ColumnType(ValueForm Form)
{
    private const int MaxScale = 300; // smaller numbers are not within the range of a double

    public static ColumnType Unsupported { get; } = new(ValueForm.Unsupported);

    /// <summary>The width of an unsigned integer.</summary>
    public int Bits { get; private init; }

    /// <summary>The most digits of a decimal.</summary>
    public int Precision { get; private init; }

    /// <summary>The digits of a decimal after its point.</summary>
    public int Scale { get; private init; }

    /// <summary>The unit of a date, or of a timestamp other than INT96.</summary>
    public long UnitNs { get; private init; }

    /// <summary>Whether a timestamp is not adjusted to UTC.</summary>
    public bool IsLocal { get; private init; }

    // The members of the union LogicalType.
    private enum Logical : long
    {
        String = 1, Enum = 4, Decimal = 5, Date = 6, Timestamp = 8, Integer = 10, Null = 11, Json = 12, Uuid = 14, Float16 = 15,
    }

    /// <summary>Returns the type of a <c>SchemaElement</c>: its logical type, else its older converted type, else its physical type.</summary>
    /// <exception cref="FormatException">The element is invalid.</exception>
    public static ColumnType Of(ThriftStruct element, LeafColumn leaf)
    {
        ColumnType type = element.Has(10) ? OfLogical(element.Struct(10), leaf) : OfConverted(element, leaf);
        return type.Fits(leaf) ? type : Unsupported;
    }

    private static ColumnType OfLogical(ThriftStruct union, LeafColumn leaf)
    {
        ThriftStruct Details() => union.Struct((int)union.Member);
        return (Logical)union.Member switch
        {
            Logical.String or Logical.Enum or Logical.Json => new(ValueForm.String),
            Logical.Decimal => new(ValueForm.Decimal) { Scale = Details().Int32(1), Precision = Details().Int32(2) },
            Logical.Date => Date(),
            Logical.Timestamp => Timestamp(UnitOf(Details().Struct(2))) with { IsLocal = Details().IsFalse(1) },
            Logical.Integer when Details().IsFalse(2) => Unsigned(bits: Details().Int32(1)),
            Logical.Integer => new(ValueForm.Signed),
            Logical.Null => OfPhysical(leaf),
            Logical.Uuid => new(ValueForm.Uuid),
            Logical.Float16 => new(ValueForm.Half),
            _ => Unsupported,
        };
    }

    private static ColumnType OfConverted(ThriftStruct element, LeafColumn leaf) => (ConvertedType?)element.OptionalInt32(6) switch
    {
        null => OfPhysical(leaf),
        ConvertedType.UTF8 or ConvertedType.ENUM or ConvertedType.JSON => new(ValueForm.String),
        ConvertedType.DECIMAL => new(ValueForm.Decimal) { Scale = element.OptionalInt32(7) ?? 0, Precision = element.OptionalInt32(8) ?? int.MaxValue },
        ConvertedType.DATE => Date(),
        ConvertedType.TIMESTAMP_MILLIS => Timestamp(Timestamps.NsPerMillisecond),
        ConvertedType.TIMESTAMP_MICROS => Timestamp(1000),
        ConvertedType.UINT_8 => Unsigned(8),
        ConvertedType.UINT_16 => Unsigned(16),
        ConvertedType.UINT_32 => Unsigned(32),
        ConvertedType.UINT_64 => Unsigned(64),
        ConvertedType.INT_8 or ConvertedType.INT_16 or ConvertedType.INT_32 or ConvertedType.INT_64 => new(ValueForm.Signed),
        ConvertedType.TIME_MILLIS or ConvertedType.TIME_MICROS => new(ValueForm.Signed), // as every release has imported them
        _ => Unsupported,
    };

    private static ColumnType OfPhysical(LeafColumn leaf) => leaf.Type switch
    {
        StoredType.BOOLEAN => new(ValueForm.Boolean),
        StoredType.INT32 or StoredType.INT64 => new(ValueForm.Signed),
        StoredType.INT96 => new(ValueForm.Int96),
        StoredType.FLOAT or StoredType.DOUBLE => new(ValueForm.Float),
        _ => Unsupported,
    };

    private static long UnitOf(ThriftStruct union) => union.Member switch
    {
        1 => Timestamps.NsPerMillisecond,
        2 => 1000,
        3 => 1,
        _ => 0,
    };

    private static ColumnType Date() => new(ValueForm.Date) { UnitNs = TimeSpan.SecondsPerDay * Timestamps.NsPerSecond };

    private static ColumnType Timestamp(long unitNs) => new(ValueForm.Timestamp) { UnitNs = unitNs };

    private static ColumnType Unsigned(int bits) => new(ValueForm.Unsigned) { Bits = bits };

    private bool Fits(LeafColumn leaf)
    {
        bool isInteger = leaf.Type is StoredType.INT32 or StoredType.INT64;
        bool isBytes = leaf is { Type: StoredType.BYTE_ARRAY } or { Type: StoredType.FIXED_LEN_BYTE_ARRAY, FixedLength: > 0 };
        return Form switch
        {
            ValueForm.Signed or ValueForm.Date => isInteger,
            ValueForm.Unsigned => isInteger && Bits > 0 && Bits <= 8 * leaf.WidthBytes,
            ValueForm.Timestamp => isInteger && UnitNs > 0,
            ValueForm.Decimal => (isInteger || isBytes) && Scale is >= 0 and <= MaxScale,
            ValueForm.String => isBytes,
            ValueForm.Uuid => isBytes && leaf.WidthBytes == 16,
            ValueForm.Half => isBytes && leaf.WidthBytes == 2,
            _ => true,
        };
    }
}

/// <summary>The types of values that an import reads.</summary>
internal enum ValueForm : byte
{
    Unsupported,
    Boolean,
    Signed,
    Unsigned,
    Half,

    /// <summary>A float of 32 or 64 bits.</summary>
    Float,
    Decimal,
    Date,
    Timestamp,

    /// <summary>The legacy timestamp of Spark, Hive and Impala: i64 LE nanoseconds of the day, and i32 LE Julian day.</summary>
    Int96,
    String,
    Uuid,
}
