using Tsdb.Ingest.Writing;

namespace Tsdb.Ingest.RemoteWrite;

/// <summary>Reads exemplar labels, whose encoding differs between protocol versions.</summary>
internal interface IExemplarLabels
{
    /// <summary>Reads the field that holds a label, or all of them; false when it is malformed.</summary>
    bool TryRead(ReadOnlySpan<byte> field, ExemplarLabels labels);
}
