using Tsdb.AspNetCore.Json;
using Tsdb.Embedded.JsonWriting;

namespace Tsdb.AspNetCore.Endpoints.Export;

/// <summary>Writes samples in one export format. Used by one request.</summary>
internal interface ISampleWriter : IExportFormat
{
    string ContentType { get; }

    /// <summary>Bounds the output of one call of <see cref="Write"/>, which is held in memory.</summary>
    int MaxSamplesPerWrite => int.MaxValue;

    /// <summary>Writes the header, if the format has one.</summary>
    void Begin(JsonOutput output)
    {
    }

    /// <summary>Starts a new series.</summary>
    /// <param name="labels">Its canonical labels.</param>
    void BeginSeries(ReadOnlySpan<byte> labels);

    /// <summary>Writes samples of the current series. Called repeatedly for a long series.</summary>
    /// <param name="output">The destination.</param>
    /// <param name="timestampsNs">The samples' times, ascending.</param>
    /// <param name="values">One value per timestamp.</param>
    void Write(JsonText output, ReadOnlySpan<long> timestampsNs, ReadOnlySpan<double> values);

    /// <summary>Writes a string or a wide integer, given as a JSON line without its line feed.</summary>
    void WriteTyped(JsonText output, long timestampNs, ReadOnlySpan<byte> line);
}
