using Tsdb.Model.Reading;

namespace Tsdb.Ingest.RemoteRead;

/// <summary>The memory limits of one remote-read request. A response is sorted by series, so it is fully buffered before it is sent.</summary>
/// <param name="MaxSamples">The maximum number of samples.</param>
/// <param name="SamplesSetting">The name of its setting, for error messages.</param>
/// <param name="MaxBytes">The maximum size of the encoded samples in bytes.</param>
/// <param name="BytesSetting">The name of its setting, for error messages.</param>
internal sealed record RemoteReadBudget(long MaxSamples, string SamplesSetting, long MaxBytes, string BytesSetting)
{
    /// <summary>The memory account shared by all readers, which is also charged; null for none.</summary>
    public IMemoryAccount? Memory { get; init; }
}
