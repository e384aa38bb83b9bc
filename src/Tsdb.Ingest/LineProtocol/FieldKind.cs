namespace Tsdb.Ingest.LineProtocol;

/// <summary>The type a field value is written as. The kinds from <see cref="String"/> on are stored in the typed namespace.</summary>
internal enum FieldKind : byte
{
    Float,
    Integer,
    Unsigned,
    Boolean,
    String,

    /// <summary>The exact copy of an <see cref="Integer"/> that is too wide for a float.</summary>
    ExactInteger,

    /// <summary>The exact copy of an <see cref="Unsigned"/> that is too wide for a float.</summary>
    ExactUnsigned,
}
