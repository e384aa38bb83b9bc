using System.Buffers;
using Tsdb.Model.Labels;
using Tsdb.Model.Reading;
using Tsdb.Model.Time;
using Tsdb.Storage.Postings;

namespace Tsdb.Storage.Selecting;

/// <summary>
/// Lists label names and values from the indexes, for selections without matchers. One series with data in the range is enough for a value, and blocks entirely
/// within the range need no check. Not thread-safe; the caller retains ownership of the snapshot.
/// </summary>
internal sealed class LabelLister(SourceSnapshot snapshot, TimeRange range, IMemoryAccount? memory, CancellationToken cancellationToken)
{
    private readonly List<Chunks.ChunkSlice> _chunks = [];
    private readonly PostingBuffer _postings = new();

    /// <summary>The values of a label, sorted bytewise.</summary>
    public IReadOnlyList<string> Values(byte[] name)
    {
        var found = new Utf8StringSet(memory);
        for (int source = 0; source < snapshot.SourceCount; source++)
        {
            cancellationToken.ThrowIfCancellationRequested();
            ILabelIndex index = snapshot.IndexOf(source);
            var values = new UnseenValues(found, snapshot.IsWithin(source, range) ? null : new Utf8StringSet(memory));
            index.VisitValues(name, ref values);
            foreach (byte[] value in values.Candidates?.Items ?? [])
            {
                cancellationToken.ThrowIfCancellationRequested();
                _postings.Clear();
                index.CopyPostings(name, value, _postings);
                if (AnyHasSamples(source))
                {
                    found.Add(value);
                }
            }
        }

        return found.ToSortedStrings();
    }

    /// <summary>The stored names of a tenant's labels, sorted bytewise.</summary>
    public IReadOnlyList<string> Names(TenantLabels tenant)
    {
        var found = new Utf8StringSet(memory);
        for (int source = 0; source < snapshot.SourceCount; source++)
        {
            cancellationToken.ThrowIfCancellationRequested();
            IReadOnlyList<byte[]> names = [.. snapshot.IndexOf(source).Names().Where(name => tenant.Owns(name))];
            if (snapshot.IsWithin(source, range))
            {
                foreach (byte[] name in names)
                {
                    found.Add(name);
                }
            }
            else
            {
                AddNamesOfSeriesWithSamples(source, tenant, names, found);
            }
        }

        return found.ToSortedStrings();
    }

    // Scans series until all of the source's names are found, which usually takes only a few.
    private void AddNamesOfSeriesWithSamples(int source, TenantLabels tenant, IReadOnlyList<byte[]> names, Utf8StringSet found)
    {
        int missing = names.Count(name => !found.Contains(name));
        ILabelIndex index = snapshot.IndexOf(source);
        var labels = new ArrayBufferWriter<byte>(512);
        SeriesSelector.Select(index, [tenant.Owner], _postings, cancellationToken);
        foreach (uint series in _postings.Items)
        {
            if (missing == 0)
            {
                return;
            }

            cancellationToken.ThrowIfCancellationRequested();
            if (!snapshot.HasSamples(source, series, range, _chunks))
            {
                continue;
            }

            labels.ResetWrittenCount();
            index.CopyLabels(series, labels);
            ReadOnlySpan<byte> rest = labels.WrittenSpan;
            while (!rest.IsEmpty)
            {
                ReadOnlySpan<byte> name = CanonicalLabels.TakeFirst(ref rest).Name;
                missing -= tenant.Owns(name) && found.Add(name) ? 1 : 0;
            }
        }
    }

    private bool AnyHasSamples(int source)
    {
        foreach (uint series in _postings.Items)
        {
            if (snapshot.HasSamples(source, series, range, _chunks))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Adds new values to the result, or to a candidate set if their time range still has to be checked.</summary>
    private readonly struct UnseenValues(Utf8StringSet found, Utf8StringSet? candidates) : ILabelValueVisitor
    {
        public Utf8StringSet? Candidates => candidates;

        public ReadOnlySpan<byte> Prefix => [];

        public PostingBuffer Postings => throw new InvalidOperationException("This visitor does not collect postings.");

        public bool Wants(ReadOnlySpan<byte> value)
        {
            if (candidates is null)
            {
                found.Add(value);
            }
            else if (!found.Contains(value))
            {
                candidates.Add(value);
            }

            return false;
        }
    }
}
