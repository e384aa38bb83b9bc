using System.Runtime.CompilerServices;
using Tsdb.Query.Evaluation.Memory;

namespace Tsdb.Query.Tests.Evaluation.Memory;

/// <summary>Arrays are rented exclusively, reused, and released when idle. Each test has its own pool, of an element type that no query uses.</summary>
public sealed class FreeArraysTests
{
    [TestCase(1, 16)]
    [TestCase(16, 16)]
    [TestCase(17, 32)]
    [TestCase(181, 256)]
    [TestCase(FreeArrays<short>.MaxLength, FreeArrays<short>.MaxLength)]
    public void Take_AnyLength_IsTheNextPowerOfTwo(int length, int expected) =>
        Assert.That(FreeArrays<short>.Shared.Rent(length), Has.Length.EqualTo(expected));

    [Test]
    public void Take_AfterPut_GivesTheArrayOnce()
    {
        float[] array = FreeArrays<float>.Shared.Rent(100);
        FreeArrays<float>.Shared.Return(array);

        Assert.That(FreeArrays<float>.Shared.Rent(100), Is.SameAs(array));
        Assert.That(FreeArrays<float>.Shared.Rent(100), Is.Not.SameAs(array));
    }

    [Test]
    public void Put_MoreThanTheLimit_KeepsTheLimit()
    {
        DateTime[][] arrays = [.. Enumerable.Range(0, 10).Select(_ => FreeArrays<DateTime>.Shared.Rent(FreeArrays<DateTime>.MaxLength))]; // 4 MiB each
        Array.ForEach(arrays, FreeArrays<DateTime>.Shared.Return);

        int kept = Enumerable.Range(0, 10).Count(_ => arrays.Contains(FreeArrays<DateTime>.Shared.Rent(FreeArrays<DateTime>.MaxLength)));

        Assert.That(kept, Is.EqualTo(4));
    }

    [Test]
    public void FullGc_IdleArray_IsReleased()
    {
        WeakReference array = PutOne();

        for (int i = 0; i < 10 && array.IsAlive; i++)
        {
            GC.Collect();
            GC.WaitForPendingFinalizers();
        }

        Assert.That(array.IsAlive, Is.False);
    }

    // In a method of its own, so that no register holds the array afterwards.
    [MethodImpl(MethodImplOptions.NoInlining)]
    private static WeakReference PutOne()
    {
        sbyte[] array = FreeArrays<sbyte>.Shared.Rent(1000);
        FreeArrays<sbyte>.Shared.Return(array);
        return new WeakReference(array);
    }
}
