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
}
