using System.Runtime.InteropServices;
using Tsdb.Storage.Files;

namespace Tsdb.Storage.Tests.Files;

[Platform("Linux")]
public sealed unsafe class NativeHeapTests
{
    [Test]
    public void Trim_FreeSpaceBelowLiveAllocation_ReturnsItToTheSystem()
    {
        const int BlockBytes = 16 << 10; // below malloc's mmap threshold
        const int BlockCount = 4096;
        nint[] blocks = new nint[BlockCount];
        for (int i = 0; i < BlockCount; i++)
        {
            blocks[i] = (nint)NativeMemory.Alloc(BlockBytes);
            NativeMemory.Fill((void*)blocks[i], BlockBytes, 1);
        }

        // Keep the last block, so that malloc cannot trim the top of the heap on its own.
        foreach (nint block in blocks.AsSpan(0, BlockCount - 1))
        {
            NativeMemory.Free((void*)block);
        }

        long before = Environment.WorkingSet;
        NativeHeap.Trim();
        long after = Environment.WorkingSet;
        NativeMemory.Free((void*)blocks[^1]);

        Assert.That(before - after, Is.GreaterThan((long)BlockBytes * BlockCount / 2));
    }
}
