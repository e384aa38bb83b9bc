using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using MatchType = Tsdb.Model.Matching.MatchType;

namespace Tsdb.Model.Schema;

/// <summary>The labels of the second exact copy that shard groups stored of a wide integer until their rows were gathered.</summary>
/// <remarks>Part of the file formats (docs/formats/chunks.md#colocated-copies). They are the float's labels and two more.</remarks>
internal static class ColocatedCopies
{
    /// <summary>The label that marks them, with the value <see cref="Version"/>.</summary>
    public const string Label = "\U0010FFFEcopy";

    /// <summary>The version of their format.</summary>
    public const string Version = "1";

    /// <summary>The label whose value is chosen to give the virtual shard of the float.</summary>
    public const string SaltLabel = "\U0010FFFEsalt";

    /// <summary>Selects them. A selection of typed series without it omits them.</summary>
    public static LabelMatcher Only { get; } = new(MatchType.Equal, Label, Version);

    /// <summary>Excludes them.</summary>
    public static LabelMatcher None { get; } = new(MatchType.Equal, Label, "");

    /// <summary>Returns true if labels, as stored or as written, are those of a colocated copy.</summary>
    public static bool Contains(ReadOnlySpan<byte> labels) => labels.IndexOf("\U0010FFFEsalt"u8) >= 0 && IsCopy(labels);

    /// <summary>Returns true for the name of one of the two labels.</summary>
    public static bool IsOwn(string name) => name is Label or SaltLabel;

    /// <inheritdoc cref="IsOwn(string)"/>
    public static bool IsOwn(ReadOnlySpan<byte> name) => name.SequenceEqual("\U0010FFFEcopy"u8) || name.SequenceEqual("\U0010FFFEsalt"u8);

    /// <summary>Returns the labels of a copy's float, both as written.</summary>
    public static LabelSet FloatOf(ReadOnlySpan<byte> copy) =>
        LabelSet.Of([.. from label in LabelSet.FromTrusted(copy) where !IsOwn(label.Name) select (label.Name, label.Value)]);

    private static bool IsCopy(ReadOnlySpan<byte> labels) => LabelSet.FromTrusted(labels).Any(label => label.Name.EndsWith(Label, StringComparison.Ordinal));
}
