namespace Tsdb.Differential.Tests.Releases.Generating;

/// <summary>What a program has done that a <see cref="Correction"/> may depend on.</summary>
[Flags]
internal enum Traits
{
    None = 0,

    /// <summary>Wrote a <c>float</c> field.</summary>
    Float = 1,

    /// <summary>Wrote a record through a type that lacks some of its properties, all of which can be stored.</summary>
    BaseType = 2,
}

/// <summary>One call of a program.</summary>
/// <param name="Code">C# statements that return its result.</param>
/// <param name="Changes">True if it may change the database.</param>
internal sealed record Step(string Code, bool Changes)
{
    /// <summary>Those of this step and all earlier ones.</summary>
    public Traits Traits { get; init; }

    /// <summary>The type of the records that it reads.</summary>
    public Shape? Reads { get; init; }

    /// <summary>Calls a method without a result.</summary>
    public static Step Do(string statements) => new($"{statements} return null;", Changes: true);

    /// <summary>Waits for a task without a result.</summary>
    public static Step Await(string task) => Do($"{task}.GetAwaiter().GetResult();");

    /// <summary>Waits for the result of a task.</summary>
    public static Step Result(string task) => new($"return {task}.GetAwaiter().GetResult();", Changes: false);

    /// <summary>Waits for all items of an asynchronous sequence.</summary>
    public static Step Enumerate(string sequence) => new($"return {sequence}.ToBlockingEnumerable().ToList();", Changes: false);

    /// <summary>Returns a C# string literal.</summary>
    public static string Literal(string? text) => text is null ? "null" : Microsoft.CodeAnalysis.CSharp.SymbolDisplay.FormatLiteral(text, quote: true);
}
