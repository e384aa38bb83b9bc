namespace Tsdb.Tool.PrometheusData;

/// <summary>A part of a data directory, such as a block, that yields its series in label order. Not thread-safe.</summary>
internal interface ISeriesPart : IDisposable
{
    /// <summary>The current series' canonical labels.</summary>
    byte[] Labels { get; }

    /// <summary>Advances to the next series; returns false at the end.</summary>
    bool MoveNext();

    /// <summary>Adds the current series' samples that are not deleted.</summary>
    void Read(SampleSeries samples);
}
