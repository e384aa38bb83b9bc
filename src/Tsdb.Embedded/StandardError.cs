namespace Tsdb.Embedded;

/// <summary>Where an application without a logger learns of hints and rejected writes.</summary>
internal static class StandardError
{
    public static void Write(string text) => Console.Error.WriteLine($"tsdb: {text}");
}
