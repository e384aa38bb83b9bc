namespace Tsdb.Import.Columnar;

/// <summary>The types of Parquet columns that an import distinguishes.</summary>
internal enum ColumnKind : byte
{
    /// <summary>A type that cannot be imported, such as a list.</summary>
    Unsupported,

    /// <summary>A timestamp or a date.</summary>
    Time,

    /// <summary>A string or a UUID.</summary>
    Text,

    /// <summary>A map from strings to strings.</summary>
    Map,

    /// <summary>An integer or a Boolean.</summary>
    Integer,

    /// <summary>A floating-point or decimal number.</summary>
    Real,
}
