using Tsdb.Model.Labels;
using Tsdb.Query.Evaluation;

namespace Tsdb.Query.Labels;

/// <summary>Drops the metric name along with the type and unit labels.</summary>
internal static class MetricName
{
    private static readonly LabelProjection Rest = LabelProjection.Without([LabelNames.MetricName, "__type__", "__unit__"]);

    /// <summary>Replaces <paramref name="destination"/> with the remaining labels.</summary>
    public static void Remove(ReadOnlySpan<byte> canonical, LabelBuffer destination) => Rest.Project(canonical, destination);

    /// <summary>Returns true if <see cref="Remove"/> drops the label with this name.</summary>
    public static bool IsRemoved(ReadOnlySpan<byte> name) =>
        name.SequenceEqual(LabelNames.MetricNameUtf8) || name.SequenceEqual("__type__"u8) || name.SequenceEqual("__unit__"u8);

    /// <summary>Returns true if <see cref="Remove"/> drops more than the metric name.</summary>
    public static bool HasTypeOrUnit(ReadOnlySpan<byte> canonical) =>
        !CanonicalLabels.ValueOf(canonical, "__type__"u8).IsEmpty || !CanonicalLabels.ValueOf(canonical, "__unit__"u8).IsEmpty;
}
