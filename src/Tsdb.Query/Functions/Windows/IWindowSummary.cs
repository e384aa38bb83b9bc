using Tsdb.Model.Samples;

namespace Tsdb.Query.Functions.Windows;

/// <summary>A combinable summary of consecutive samples. Implemented by small structs.</summary>
internal interface IWindowSummary<TSelf>
    where TSelf : struct, IWindowSummary<TSelf>
{
    /// <summary>Summarizes a non-empty run of samples, from one to thousands.</summary>
    /// <param name="timestampsNs">The samples' timestamps.</param>
    /// <param name="values">The samples' values.</param>
    /// <param name="reference">
    /// A sample common to every window that will use this summary. Differences from it are bounded by those within the window, so their squares keep their
    /// precision.
    /// </param>
    static abstract TSelf Of(ReadOnlySpan<long> timestampsNs, ReadOnlySpan<double> values, Sample reference);

    /// <summary>Combines two summaries in time order.</summary>
    static abstract TSelf Join(TSelf earlier, TSelf later);
}
