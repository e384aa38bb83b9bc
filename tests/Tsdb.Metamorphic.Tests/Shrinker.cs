using System.Diagnostics;
using Tsdb.Metamorphic.Tests.Deployments;
using Tsdb.Metamorphic.Tests.Steps;

namespace Tsdb.Metamorphic.Tests;

/// <summary>Leaves out all of a history that its failure does not need. Single use.</summary>
/// <param name="failure">The failure to shrink.</param>
/// <param name="run">Runs a history.</param>
/// <param name="limit">After this time, it returns the smallest failure so far.</param>
internal sealed class Shrinker(Failure failure, Func<History, Task<Failure?>> run, TimeSpan limit)
{
    private const int RaceAttempts = 6;

    private readonly long _start = Stopwatch.GetTimestamp();
    private Failure _smallest = failure;

    private History Smallest => _smallest.History;

    public async Task<Failure> ShrinkAsync()
    {
        // Where threads decide, a failure may not repeat at once.
        for (int count = int.MaxValue; Smallest.Steps.Count < count;)
        {
            count = Smallest.Steps.Count;
            await ShrinkOnceAsync();
        }

        return _smallest;
    }

    private async Task ShrinkOnceAsync()
    {
        await TryAsync(Without(step => step is Question or Race));
        await TryAsync(Without(step => step is Question));
        await TryAsync(Smallest with { StartsFromRelease = false });
        if (Smallest.Steps is [.., var last] && FitsServer(last))
        {
            await TryAsync(Without(step => !FitsServer(step)) with { Layout = Layout.Server });
        }

        for (int size = Smallest.Steps.Count / 2; size > 0; size /= 2)
        {
            await OmitStepsAsync(size);
        }

        await TryAsync(Smallest with { Tuning = Tuning.Plain });
        for (int index = 0; index < Smallest.Steps.Count;)
        {
            index += await ShrinkStepAsync(index) ? 0 : 1;
        }
    }

    private static bool FitsServer(Step step) => Operation.All.All(own => own.Fits(Layout.Server) || !step.Features.Contains(own.Name));

    private bool IsSmallest(History history) => history.Steps.SequenceEqual(Smallest.Steps) && history with { Steps = Smallest.Steps } == Smallest;

    // The last step shows the failure, and so it stays.
    private History Without(Func<Step, bool> isOmitted) =>
        Smallest with { Steps = [.. Smallest.Steps.SkipLast(1).Where(step => !isOmitted(step)), .. Smallest.Steps.TakeLast(1)] };

    private async Task OmitStepsAsync(int size)
    {
        for (int start = 0; start < Smallest.Steps.Count - 1;)
        {
            int end = Math.Min(start + size, Smallest.Steps.Count - 1);
            start += await TryAsync(Smallest with { Steps = [.. Smallest.Steps.Take(start), .. Smallest.Steps.Skip(end)] }) ? 0 : size;
        }
    }

    private async Task<bool> ShrinkStepAsync(int index)
    {
        foreach (Step smaller in Smallest.Steps[index].Smaller)
        {
            if (await TryAsync(Smallest with { Steps = [.. Smallest.Steps.Take(index), smaller, .. Smallest.Steps.Skip(index + 1)] }))
            {
                return true;
            }
        }

        return false;
    }

    private async Task<bool> TryAsync(History candidate)
    {
        int attempts = candidate.Steps is [.., Race] ? RaceAttempts : 1;
        for (int attempt = 0; attempt < attempts && !IsSmallest(candidate) && Stopwatch.GetElapsedTime(_start) < limit; attempt++)
        {
            if (await run(candidate) is { } found && found.IsException == _smallest.IsException)
            {
                _smallest = found;
                return true;
            }
        }

        return false;
    }
}
