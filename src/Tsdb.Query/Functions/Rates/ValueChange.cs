using Tsdb.Query.Functions.Windows;

namespace Tsdb.Query.Functions.Rates;

/// <summary>The value differs from the one before; NaN does not differ from NaN.</summary>
internal readonly struct ValueChange : ISampleEvent
{
    /// <inheritdoc/>
    public static bool Happened(in SampleWindow series, int index)
    {
        double value = series.Values[index];
        double before = series.Values[index - 1];
        return value != before & !(double.IsNaN(value) & double.IsNaN(before)); // branchless, because changes are unpredictable
    }
}
