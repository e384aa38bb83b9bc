using System.Buffers;
using Tsdb.Model.Labels;
using Tsdb.Storage.Postings;
using TextEncoding = System.Text.Encoding;

namespace Tsdb.Storage.Tests.Postings;

/// <summary>A naive reference implementation of a label index over a list of series. Series numbers start at 10.</summary>
internal sealed class FakeLabelIndex(params LabelSet[] series) : ILabelIndex
{
    public const uint FirstSeries = 10;

    public int SeriesCount => series.Length;

    public uint SeriesLimit { get; init; } = FirstSeries + (uint)series.Length;

    public void CopyAll(PostingBuffer postings)
    {
        for (uint i = 0; i < series.Length; i++)
        {
            postings.Add(FirstSeries + i);
        }
    }

    /// <summary>The number of postings copied so far.</summary>
    public int CopiedPostings { get; private set; }

    public int CountPostings(ReadOnlySpan<byte> name, ReadOnlySpan<byte> value)
    {
        int count = 0;
        foreach (LabelSet labels in series)
        {
            count += Has(labels, name, value) ? 1 : 0;
        }

        return count;
    }

    public void CopyPostings(ReadOnlySpan<byte> name, ReadOnlySpan<byte> value, PostingBuffer postings)
    {
        for (uint i = 0; i < series.Length; i++)
        {
            if (Has(series[i], name, value))
            {
                postings.Add(FirstSeries + i);
                CopiedPostings++;
            }
        }
    }

    public void VisitValues<TVisitor>(ReadOnlySpan<byte> name, ref TVisitor visitor)
        where TVisitor : ILabelValueVisitor, allows ref struct
    {
        string label = TextEncoding.UTF8.GetString(name);
        foreach (string value in series.Select(s => s[label]).Where(v => v.Length > 0).Distinct().Reverse())
        {
            byte[] bytes = TextEncoding.UTF8.GetBytes(value);
            if (bytes.AsSpan().StartsWith(visitor.Prefix) && visitor.Wants(bytes))
            {
                CopyPostings(name, bytes, visitor.Postings);
            }
        }
    }

    public IReadOnlyList<byte[]> Names() =>
        [.. series.SelectMany(s => s).Select(label => label.Name).Distinct().Select(TextEncoding.UTF8.GetBytes)];

    public void CopyLabels(uint number, IBufferWriter<byte> canonicalLabels) =>
        canonicalLabels.Write(series[(int)(number - FirstSeries)].Canonical);

    private static bool Has(LabelSet labels, ReadOnlySpan<byte> name, ReadOnlySpan<byte> value)
    {
        ReadOnlySpan<byte> own = CanonicalLabels.ValueOf(labels.Canonical, name);
        return !own.IsEmpty && own.SequenceEqual(value);
    }
}
