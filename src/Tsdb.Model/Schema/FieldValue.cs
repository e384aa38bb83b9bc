using System.Globalization;

namespace Tsdb.Model.Schema;

/// <summary>A value of any field type. The default is null.</summary>
public readonly record struct FieldValue
{
    // The type is a shared marker object in place of the string, which keeps a value at 16 bytes.
    private static readonly object Float64 = FieldType.Float64;
    private static readonly object Signed64 = FieldType.Signed64;
    private static readonly object Unsigned64 = FieldType.Unsigned64;
    private static readonly object Bool = FieldType.Bool;

    private readonly object? _typeOrText;
    private readonly long _bits;

    private FieldValue(object? typeOrText, long bits) => (_typeOrText, _bits) = (typeOrText, bits);

    /// <summary>The type; <see cref="FieldType.None"/> for null.</summary>
    public FieldType Type => _typeOrText switch { null => FieldType.None, string => FieldType.Text, var type => (FieldType)type };

    /// <summary>True if there is no value.</summary>
    public bool IsNull => _typeOrText is null;

    /// <summary>True for a float or an integer.</summary>
    public bool IsNumber => _typeOrText == Float64 || _typeOrText == Signed64 || _typeOrText == Unsigned64;

    /// <summary>True for an infinite float and for NaN.</summary>
    internal bool IsNonFinite => !double.IsFinite(BitConverter.Int64BitsToDouble(_bits)) && _typeOrText == Float64;

    /// <summary>The number of characters of a string; 0 for any other value.</summary>
    internal int TextLength => (_typeOrText as string)?.Length ?? 0;

    /// <summary>Creates a float.</summary>
    public static FieldValue From(double value) => new(Float64, BitConverter.DoubleToInt64Bits(value));

    /// <summary>Creates a signed integer.</summary>
    public static FieldValue From(long value) => new(Signed64, value);

    /// <summary>Creates an unsigned integer.</summary>
    public static FieldValue From(ulong value) => new(Unsigned64, unchecked((long)value));

    /// <summary>Creates a Boolean.</summary>
    public static FieldValue From(bool value) => new(Bool, value ? 1 : 0);

    /// <summary>Creates a string, or null.</summary>
    public static FieldValue From(string? value) => new(value, 0);

    /// <summary>Returns a number of any type as a float.</summary>
    /// <exception cref="InvalidCastException">The value is not a number.</exception>
    public double AsDouble() =>
        _typeOrText == Float64 ? BitConverter.Int64BitsToDouble(_bits)
        : _typeOrText == Signed64 ? _bits
        : _typeOrText == Unsigned64 ? unchecked((ulong)_bits)
        : throw Mismatch("a number");

    /// <summary>Returns a signed integer.</summary>
    /// <exception cref="InvalidCastException">The value has another type.</exception>
    public long AsInt64() => _typeOrText == Signed64 ? _bits : throw Mismatch("a signed integer");

    /// <summary>Returns an unsigned integer.</summary>
    /// <exception cref="InvalidCastException">The value has another type.</exception>
    public ulong AsUInt64() => _typeOrText == Unsigned64 ? unchecked((ulong)_bits) : throw Mismatch("an unsigned integer");

    /// <summary>Returns a Boolean.</summary>
    /// <exception cref="InvalidCastException">The value has another type.</exception>
    public bool AsBoolean() => _typeOrText == Bool ? _bits != 0 : throw Mismatch("a Boolean");

    /// <summary>Returns a string.</summary>
    /// <exception cref="InvalidCastException">The value has another type.</exception>
    public string AsString() => _typeOrText as string ?? throw Mismatch("a string");

    /// <summary>Returns null, or a boxed <see cref="double"/>, <see cref="long"/>, <see cref="ulong"/>, <see cref="bool"/> or <see cref="string"/>.</summary>
    public object? ToObject() => Type switch
    {
        FieldType.Float64 => AsDouble(),
        FieldType.Signed64 => AsInt64(),
        FieldType.Unsigned64 => AsUInt64(),
        FieldType.Bool => AsBoolean(),
        _ => _typeOrText,
    };

    /// <summary>Formats the value in the invariant culture; null is the empty string.</summary>
    public override string ToString() =>
        _typeOrText == Bool ? (AsBoolean() ? "true" : "false") : Convert.ToString(ToObject(), CultureInfo.InvariantCulture) ?? "";

    private InvalidCastException Mismatch(string expected) => new($"The value is {(IsNull ? "null" : $"of type {Type}")}, not {expected}.");
}
