using Tsdb.Model.Labels;
using Tsdb.Query.Evaluation;
using Tsdb.Query.Labels;

namespace Tsdb.Query.Tests.Labels;

public sealed class LabelProjectionTests
{
    private static readonly string[] Names = ["__name__", "__unit__", "a", "ab", "b", "c", "host", "z"];

    [FsCheck.NUnit.Property(MaxTest = 500)]
    public bool Project_AnyLabels_KeepsOrDropsListedLabels(byte present, byte listed, bool keepsListed)
    {
        string[] names = Chosen(present);
        string[] list = Chosen(listed);
        var labels = new LabelBuffer();

        new LabelProjection(list, keepsListed).Project(Canonical(names), labels);

        IEnumerable<string> kept = keepsListed ? names.Intersect(list) : names.Except(list).Except(["__name__"]);
        return labels.Span.SequenceEqual(Canonical(kept));
    }

    private static string[] Chosen(byte bits) => [.. Names.Where((_, i) => (bits >> i & 1) != 0)];

    private static ReadOnlySpan<byte> Canonical(IEnumerable<string> names) => LabelSet.Of([.. names.Select(name => (name, $"of {name}"))]).Canonical;
}
