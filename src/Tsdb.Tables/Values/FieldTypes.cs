using Tsdb.Model.Schema;

namespace Tsdb.Tables.Values;

/// <summary>The rules that give a variable one type.</summary>
internal static class FieldTypes
{
    extension(FieldType type)
    {
        public bool IsNumber => type is FieldType.Float64 or FieldType.Signed64 or FieldType.Unsigned64;

        public bool IsInteger => type is FieldType.Signed64 or FieldType.Unsigned64;

        /// <summary>The name in InfluxQL.</summary>
        public string Keyword => type switch
        {
            FieldType.Float64 => "float",
            FieldType.Signed64 => "integer",
            FieldType.Unsigned64 => "unsigned",
            FieldType.Text => "string",
            _ => "boolean",
        };

        /// <summary>Returns true if a stored float can be a value of the type.</summary>
        public bool Holds(double number) => type switch
        {
            FieldType.Bool => number is 0 or 1,
            FieldType.Signed64 => double.IsInteger(number) && number is >= long.MinValue and <= long.MaxValue,
            FieldType.Unsigned64 => double.IsInteger(number) && number is >= 0 and <= ulong.MaxValue,
            _ => true,
        };
    }

    extension(FieldValue copy)
    {
        /// <summary>Returns true if it is the exact copy of a float. One that does not round to it is outdated.</summary>
        public bool RoundsTo(double? number) => copy.IsNumber && copy.AsDouble() == number;
    }

    extension(FieldEntry entry)
    {
        /// <summary>The type of the values in the field's float series; none if it has only strings.</summary>
        public FieldType NumericType => entry.Types.Count(type => type != FieldType.Text) > 1
            ? FieldType.Float64
            : entry.Types.FirstOrDefault(type => type != FieldType.Text);
    }

    /// <summary>The type of a field that has these types in two sources.</summary>
    public static FieldType Combine(FieldType a, FieldType b) =>
        a == FieldType.None || a == b ? b
        : b == FieldType.None ? a
        : a.IsNumber && b.IsNumber ? FieldType.Float64
        : a < b ? a : b;

    /// <summary>Converts between numeric types, truncating toward zero. Any other change of type gives null.</summary>
    public static FieldValue Cast(FieldValue value, FieldType type) => (value.Type, type) switch
    {
        _ when value.Type == type => value,
        _ when !value.IsNumber => default,
        (_, FieldType.Float64) => FieldValue.From(value.AsDouble()),
        (FieldType.Float64, FieldType.Signed64) => FieldValue.From((long)value.AsDouble()),
        (FieldType.Float64, FieldType.Unsigned64) => FieldValue.From((ulong)value.AsDouble()),
        (_, FieldType.Signed64) => FieldValue.From(long.CreateSaturating(value.AsUInt64())),
        (_, FieldType.Unsigned64) => FieldValue.From(ulong.CreateSaturating(value.AsInt64())),
        _ => default,
    };
}
