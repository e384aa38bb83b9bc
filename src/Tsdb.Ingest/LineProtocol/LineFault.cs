namespace Tsdb.Ingest.LineProtocol;

/// <summary>Why a line is rejected. <see cref="LineFaultText"/> has the messages.</summary>
internal enum LineFault : byte
{
    None = 0,
    BadMeasurement,
    BadTagKey,
    MissingTagKey,
    MissingTagEquals,
    BadTagValue,
    DuplicateTag,
    InvalidUtf8,
    MissingFields,
    BadFieldKey,
    MissingFieldEquals,
    UnknownValueType,
    BadFloat,
    BadInteger,
    BadUnsigned,
    BadBoolean,
    NumberOutOfRange,
    UnterminatedString,
    JunkAfterField,
    BadTimestamp,
    TimestampOutOfRange,
    JunkAfterTimestamp,
    LineTooLong,
    TooManyLabels,
    LabelNameTooLong,
    LabelValueTooLong,
    ReservedName,
    ReservedTag,
    TagHoldsDatabaseTag,
    StringTooLong,
    TooManyPolicies,
    BeyondRetention,
    RejectedByEngine, // the engine supplies the message

    // Faults of the whole body.
    Gzip,
    Utf16,
    Utf16LittleEndian,
    Utf16BigEndian,
    Json,
    Csv,
    MissingLineFeeds,
    CarriageReturns,
}
