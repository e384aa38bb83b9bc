namespace Tsdb.Query.Selectors;

/// <summary>The sample property that an instant selector yields.</summary>
internal enum SelectorYield
{
    /// <summary>Its value.</summary>
    Values,

    /// <summary>Its timestamp in seconds: <c>timestamp(selector)</c>.</summary>
    Timestamps,

    /// <summary>Its timestamp in seconds, for <c>info</c>, which requires float samples.</summary>
    InfoTimestamps,

    /// <summary>Its start timestamp in seconds, 0 when that is unknown: <c>start_timestamp(selector)</c>.</summary>
    StartTimestamps,
}
