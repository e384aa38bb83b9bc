using Parquet.Schema;

namespace Tsdb.Tool.Columnar;

/// <summary>Classifies Parquet columns.</summary>
internal static class ColumnKinds
{
    /// <summary>The kind of a top-level column.</summary>
    public static ColumnKind Of(Field field) => field switch
    {
        MapField map => IsString(map.Key) && IsString(map.Value) ? ColumnKind.Map : ColumnKind.Unsupported,
        TimeDataField or DataField { IsArray: true } => ColumnKind.Unsupported,
        DataField data when IsString(data) || data.ClrType == typeof(Guid) => ColumnKind.Text,
        DataField data => Type.GetTypeCode(data.ClrType) switch
        {
            TypeCode.DateTime => ColumnKind.Time,
            TypeCode.Single or TypeCode.Double or TypeCode.Decimal => ColumnKind.Real,
            TypeCode.Boolean or (>= TypeCode.SByte and <= TypeCode.UInt64) => ColumnKind.Integer,
            _ => ColumnKind.Unsupported,
        },
        _ => ColumnKind.Unsupported,
    };

    /// <summary>Whether a field holds single strings.</summary>
    public static bool IsString(Field field) => field is DataField { IsArray: false } data && data.ClrType == typeof(ReadOnlyMemory<char>);
}
