namespace Tsdb.Differential.Tests.Releases.Host;

/// <summary>The work of one process: each program in each scenario.</summary>
/// <remarks>The release's assemblies are in <c>Libraries</c>, and third-party ones in <c>Dependencies</c>.</remarks>
internal sealed record Job(string[] Libraries, string Dependencies, Scenario[] Scenarios, ProgramPlan[] Programs);

/// <summary>Where programs store their data: on a server, or else embedded.</summary>
/// <param name="Name">Unique among the scenarios of all jobs.</param>
internal sealed record Scenario(string Name)
{
    public Uri? Server { get; init; }

    /// <summary>Receives a copy of each data directory as it is at <see cref="Session.Restart"/>.</summary>
    public string? SavesTo { get; init; }

    /// <summary>Has such copies. Programs open theirs, and run only the steps after the restart.</summary>
    public string? ResumesFrom { get; init; }
}

/// <param name="Number">Its seed, which also names its namespace.</param>
/// <param name="Steps">The number of its steps.</param>
/// <param name="Restart">The index of the step that calls <see cref="Session.Restart"/>.</param>
/// <param name="LabelsDatabases">True if an embedded database is created with separate databases.</param>
internal sealed record ProgramPlan(int Number, int Steps, int Restart, bool LabelsDatabases);

/// <param name="Version">That of the assemblies that the process loaded.</param>
/// <param name="Outcomes">By scenario, program and step. Null for a step that did not run.</param>
internal sealed record JobResult(string Version, Dictionary<string, Outcome?[][]> Outcomes);

/// <summary>What a program observed in one step.</summary>
/// <param name="Text">The result, or the message of the exception.</param>
internal sealed record Outcome(string Text)
{
    /// <summary>The name of the exception's type; null after a success.</summary>
    public string? Exception { get; init; }

    public bool HasWarning { get; init; }

    /// <summary>The result's warnings, or what <c>onWarning</c> received. They are not compared, but may identify a known fault.</summary>
    public string[] Messages { get; init; } = [];

    /// <summary>True if the call needed its caller's thread, and so would never return on a UI thread that waits for it.</summary>
    public bool Deadlocks { get; init; }

    public override string ToString() =>
        $"{Exception}{(Exception is null ? "" : ": ")}{Text}{(HasWarning ? " (with a warning)" : "")}{(Deadlocks ? " (deadlocks on a UI thread)" : "")}";
}
