using Tsdb.Server.Json;

namespace Tsdb.Server.Endpoints.Export;

/// <summary>Writes samples in one of the formats of exports. Used by one request.</summary>
internal interface ISampleWriter
{
    /// <summary>The answer's content type.</summary>
    string ContentType { get; }

    /// <summary>Whether staleness markers are written, too.</summary>
    bool TakesMarkers => false;

    /// <summary>Timestamps are truncated to a multiple of this.</summary>
    long ResolutionNs { get; }

    /// <summary>Writes what stands before the first sample.</summary>
    void Begin(JsonOutput output)
    {
    }

    /// <summary>Begins a series.</summary>
    /// <param name="labels">Its canonical labels.</param>
    void BeginSeries(ReadOnlySpan<byte> labels);

    /// <summary>Writes samples of the series; of a long one several times.</summary>
    /// <param name="output">Takes the text.</param>
    /// <param name="timestampsNs">The samples' times, ascending.</param>
    /// <param name="values">As many values.</param>
    void Write(JsonOutput output, ReadOnlySpan<long> timestampsNs, ReadOnlySpan<double> values);
}
