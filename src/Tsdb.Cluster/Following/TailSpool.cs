using System.IO.Hashing;
using Google.Protobuf;
using Grpc.Core;
using Tsdb.Model.Errors;
using Tsdb.Model.Files;

namespace Tsdb.Cluster.Following;

/// <summary>Holds the messages of another node's WAL tail in a temporary file, so that they can be read repeatedly. Not thread-safe.</summary>
/// <param name="parser">Decodes the messages.</param>
/// <param name="files">The file system.</param>
/// <param name="directory">Where the file is created. It is unlinked at once, so a crash frees its space.</param>
internal sealed class TailSpool<T>(MessageParser<T> parser, IFileSystem files, string directory) : IDisposable
    where T : IMessage<T>
{
    private readonly List<(int Length, ulong Hash)> _messages = [];
    private IWritableFile? _writer;
    private IReadableFile? _reader;

    /// <summary>Stores a stream up to its end.</summary>
    /// <exception cref="UnavailableException">The file cannot be written.</exception>
    public async Task ReceiveAsync(IAsyncStreamReader<T> stream, CancellationToken cancellationToken)
    {
        for (long offset = 0; await stream.MoveNext(cancellationToken).ConfigureAwait(false); offset += _messages[^1].Length)
        {
            Write(offset, stream.Current.ToByteArray());
        }
    }

    /// <summary>Returns the messages in their order.</summary>
    /// <exception cref="CorruptionException">The file has changed.</exception>
    public IEnumerable<T> Read()
    {
        long offset = 0;
        foreach ((int length, ulong hash) in _messages)
        {
            byte[] bytes = new byte[length];
            yield return _reader!.Read(offset, bytes) == length && XxHash3.HashToUInt64(bytes) == hash
                ? parser.ParseFrom(bytes)
                : throw new CorruptionException(_reader.Path, offset, "a part of a WAL tail does not match its checksum");
            offset += length;
        }
    }

    public void Dispose()
    {
        _writer?.Dispose();
        _reader?.Dispose();
    }

    private void Write(long offset, byte[] message)
    {
        try
        {
            (_writer ?? Create()).Write(offset, message);
            _messages.Add((message.Length, XxHash3.HashToUInt64(message)));
        }
        catch (IOException error)
        {
            throw new UnavailableException($"The primary cannot store this node's WAL tail: {error.Message}", TimeSpan.FromSeconds(10));
        }
    }

    private IWritableFile Create()
    {
        string path = Path.Combine(directory, $"tail-{Path.GetRandomFileName()}.tmp");
        _writer = files.CreateFile(path);
        try
        {
            _reader = files.OpenForReading(path);
            return _writer;
        }
        finally
        {
            files.DeleteFile(path);
        }
    }
}
