namespace Tsdb.Ingest.Writing;

/// <summary>Why a series, or a sample of it, is refused. The sentences for people are in <see cref="SeriesFaultText"/>.</summary>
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
    RefusedByEngine, // which has its own words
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
    ResourceCollision,
    ScopeCollision,
    NameCollision,
    AmbiguousDelta,
    IncompatibleDelta,
    DeltaTooLate,
    TooManyTotals,
}
