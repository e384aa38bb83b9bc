using Tsdb.Model.Labels;

namespace Tsdb.Embedded.Forwarding;

/// <summary>A series that is forwarded, with its samples in the current batch.</summary>
/// <param name="labels">Its labels as written.</param>
/// <param name="isTyped">True if it holds strings and exact integers.</param>
internal sealed class ForwardedSeries(LabelSet labels, bool isTyped)
{
    public LabelSet Labels => labels;

    public bool IsTyped => isTyped;

    /// <summary>In the order of their writes; null while it is in no batch.</summary>
    public List<ForwardedSample>? Samples { get; set; }

    /// <summary>Cached by <see cref="BatchEncoder"/>.</summary>
    public SeriesLayout? Layout { get; set; }
}
