using System.Runtime.Loader;
using System.Text.Json;

namespace Tsdb.Differential.Tests.Releases.Host;

/// <summary>The entry point of the generated programs. The files of this directory are compiled with them, so they may use only the API of 0.4.0.</summary>
internal static class ProgramHost
{
    /// <summary>Reads a <see cref="Job"/> from one file, and writes its <see cref="JobResult"/> to another.</summary>
    public static void Run(string jobPath, string resultPath)
    {
        Job job = JsonSerializer.Deserialize<Job>(File.ReadAllText(jobPath))!;
        AssemblyLoadContext.Default.Resolving += (context, assembly) =>
        {
            string[] directories = assembly.Name!.StartsWith("Tsdb.", StringComparison.Ordinal) ? job.Libraries : [job.Dependencies];
            string? path = directories.Select(directory => Path.Combine(directory, $"{assembly.Name}.dll")).FirstOrDefault(File.Exists);
            return path is null ? null : context.LoadFromAssemblyPath(path);
        };
        var outcomes = job.Scenarios.ToDictionary(scenario => scenario.Name, scenario => job.Programs.Select(plan => Run(scenario, plan)).ToArray());
        File.WriteAllText(resultPath, JsonSerializer.Serialize(new JobResult(LoadedVersion(), outcomes)));
    }

    private static string LoadedVersion() => typeof(ITsdb).Assembly.GetName().Version!.ToString(3);

    private static Outcome?[] Run(Scenario scenario, ProgramPlan plan)
    {
        var program = Type.GetType($"P{plan.Number}.Program", throwOnError: true)!.GetMethod("Run")!.CreateDelegate<Func<Session, ITsdb, int, object?>>();
        var outcomes = new Outcome?[plan.Steps];
        using var session = new Session(scenario, plan);
        for (int step = scenario.ResumesFrom is null ? 0 : plan.Restart + 1; step < plan.Steps; step++)
        {
            Session.SetClock(step);
            Outcome outcome = Observe(() => program(session, session.Database, step));
            outcomes[step] = outcome with { Messages = [.. outcome.Messages, .. session.Messages] };
            session.Messages.Clear();
        }

        return outcomes;
    }

    private static Outcome Observe(Func<object?> step)
    {
        var context = new BlockedThread();
        SynchronizationContext.SetSynchronizationContext(context);
        try
        {
            return ResultPrinter.OutcomeOf(step()) with { Deadlocks = context.WasNeeded };
        }
        catch (Exception error)
        {
            return new Outcome(error.Message) { Exception = error.GetType().Name, Deadlocks = context.WasNeeded };
        }
        finally
        {
            SynchronizationContext.SetSynchronizationContext(null);
        }
    }

    // The context of a UI thread that waits for a call. A real one would never run the callback; this one notes it, so that no timeout is needed.
    private sealed class BlockedThread : SynchronizationContext
    {
        public bool WasNeeded { get; private set; }

        public override void Post(SendOrPostCallback d, object? state)
        {
            WasNeeded = true;
            base.Post(d, state);
        }
    }
}
