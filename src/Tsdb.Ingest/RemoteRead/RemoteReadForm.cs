namespace Tsdb.Ingest.RemoteRead;

/// <summary>The remote-read response types. The values match the protocol's.</summary>
internal enum RemoteReadForm : byte
{
    /// <summary>One message of samples, as a Snappy block.</summary>
    Samples = 0,

    /// <summary>A stream of frames, each with chunks of one series.</summary>
    Chunks = 1,
}
