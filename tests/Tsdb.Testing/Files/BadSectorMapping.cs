using System.Runtime.CompilerServices;
using Tsdb.Model.Files;

namespace Tsdb.Testing.Files;

/// <summary>A copy of a mapped file. A page that becomes unreadable is counted, and then reads as zeros.</summary>
internal sealed unsafe class BadSectorMapping : IMappedFile
{
    private readonly byte[] _pinned;
    private readonly Action<BadSectorMapping> _onClosed;
    private long _lostPages;

    public BadSectorMapping(string path, IMappedFile content, Action<BadSectorMapping> onClosed)
    {
        using (content)
        {
            Path = path;
            LengthBytes = content.LengthBytes;
            _onClosed = onClosed;
            _pinned = GC.AllocateUninitializedArray<byte>((int)LengthBytes + 1, pinned: true);
            new ReadOnlySpan<byte>(content.Pointer, (int)LengthBytes).CopyTo(_pinned);
        }
    }

    public string Path { get; }

    public long LengthBytes { get; }

    public long LostPages => Volatile.Read(ref _lostPages);

    public byte* Pointer => (byte*)Unsafe.AsPointer(ref _pinned[0]);

    public void Lose(long page)
    {
        int start = (int)Math.Min(LengthBytes, page * BadSectorFileSystem.PageBytes);
        int end = (int)Math.Min(LengthBytes, start + BadSectorFileSystem.PageBytes);
        Interlocked.Increment(ref _lostPages);
        Interlocked.Increment(ref *Model.Files.LostPages.Counter);
        _pinned.AsSpan(start, end - start).Clear();
    }

    public void Dispose() => _onClosed(this);
}
