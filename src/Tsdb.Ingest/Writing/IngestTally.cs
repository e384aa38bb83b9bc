namespace Tsdb.Ingest.Writing;

/// <summary>The counters of one write request, accumulated locally and published when it ends.</summary>
internal struct IngestTally
{
    public long BytesRead;
    public long LinesAccepted;
    public long LinesRejected;
    public long SamplesWritten;
    public long StringsSkipped;
    public long IntegersRounded;
    public long SeriesLookups;
    public long SamplesRejected;
    public long ExemplarsDropped;
    public long ExemplarsWritten;
    public long HistogramsWritten;
}
