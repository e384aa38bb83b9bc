namespace Tsdb.Ingest.Otlp;

/// <summary>The type of a field in JSON and protobuf.</summary>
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

    /// <summary>An enum value, as a number or its protobuf name.</summary>
    Temporality,
}
