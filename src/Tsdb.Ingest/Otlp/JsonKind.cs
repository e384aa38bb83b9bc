namespace Tsdb.Ingest.Otlp;

/// <summary>What the value of a field is, in JSON and in protobuf.</summary>
internal enum JsonKind
{
    Message,
    Text,
    Base64,

    /// <summary>Hex-encoded bytes, which OTLP uses only for IDs.</summary>
    Hex,

    /// <summary>An unsigned integer or a boolean; a varint.</summary>
    Integer,

    /// <summary>A varint of type int64.</summary>
    Int64,

    /// <summary>A varint of type sint32.</summary>
    Signed,
    Fixed64,
    SignedFixed64,
    Double,

    /// <summary>A number, or the name that protobuf has for it.</summary>
    Temporality,
}
