using Tsdb.Query.Functions.Windows;

namespace Tsdb.Query.Functions.Rates;

/// <summary>An event between two consecutive samples. Implemented by empty structs.</summary>
internal interface ISampleEvent
{
    /// <summary>Returns true if the event occurred between a sample and the previous one.</summary>
    /// <param name="series">All samples.</param>
    /// <param name="index">The sample index; at least 1.</param>
    static abstract bool Happened(in SampleWindow series, int index);
}
