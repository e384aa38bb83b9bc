namespace Tsdb.Ingest.Writing;

/// <summary>Why a series or sample is rejected. <see cref="SeriesFaultText"/> has the messages.</summary>
internal enum SeriesFault : byte
{
    None = 0,
    MissingMetricName,
    EmptyLabelName,
    DuplicateLabel,
    InvalidUtf8,
    TooManyLabels,
    LabelNameTooLong,
    LabelValueTooLong,
    RejectedByEngine, // or by another component that supplies the message
    OddReferences,
    UnknownSymbol,
    NoSamples,
    UnknownHistogramSchema,
    BadHistogramBounds,
    BadHistogramSpans,
    BadHistogramCount,
    HistogramTooLarge,
    TimestampOutOfRange,
    BeyondRetention,
    EmptyMetricName,
    UnknownTemporality,
    ScaleOutOfRange,
    TooManyQuantiles,
    AttributesTooLarge,
    TooManyLabelBytes,
    SenderCollision,
    NameCollision,
    MissingTime,
    InvalidDelta,
    AmbiguousDelta,
    IncompatibleDelta,
    DeltaTooLate,
    TooManyTotals,
}
