using Tsdb.Model.Duplicates;
using Tsdb.Model.Writing;

namespace Tsdb.Ingest.Writing;

/// <summary>The counters of one write request, accumulated locally and published when it ends.</summary>
internal struct IngestTally
{
    public long BytesRead;
    public long LinesAccepted;
    public long LinesRejected;
    public long SamplesWritten;
    public long StringsWritten;
    public long StringsSkipped;
    public long IntegersRounded;
    public long SeriesLookups;
    public long SamplesRejected;
    public long ExemplarsDropped;
    public long ExemplarsWritten;
    public long HistogramsWritten;
    public long SamplesDropped;      // by relabeling, including histograms
    public long SamplesDeduplicated; // of HA replicas, including histograms
    public long HistogramsDiscarded; // those among both
    public long ExemplarsDiscarded;  // for either reason

    /// <summary>The appended values of all types.</summary>
    public readonly long ValuesWritten => SamplesWritten + StringsWritten + HistogramsWritten;

    /// <summary>Corrects the counts of line protocol by the rows that were refused.</summary>
    public void Correct(RowOutcome? outcome)
    {
        if (outcome is not null)
        {
            (LinesAccepted, LinesRejected) = (LinesAccepted - outcome.RefusedRows, LinesRejected + outcome.RefusedRows);
            (SamplesWritten, StringsWritten) = (SamplesWritten - outcome.RefusedFloats, StringsWritten - outcome.RefusedOthers);
        }
    }

    /// <summary>Corrects the counts by what the owners of the series have reported.</summary>
    public void Correct(RoutedWrite routed)
    {
        SamplesWritten += routed.DeferredSamples - routed.RejectedFloats;
        HistogramsWritten -= routed.RejectedHistograms;
        SamplesRejected += routed.RejectedFloats + routed.RejectedHistograms + routed.RejectedDeferred;
    }
}
