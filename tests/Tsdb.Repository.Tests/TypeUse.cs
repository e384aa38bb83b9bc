namespace Tsdb.Repository.Tests;

/// <summary>A reference from one file to a type, or a member of a type, declared in another. Paths are relative to the project.</summary>
internal readonly record struct TypeUse(string File, string Type, string DeclaringFile)
{
    /// <summary>The project directory itself.</summary>
    public const string Root = ".";

    /// <summary>The directory that uses the type.</summary>
    public string From => DirectoryOf(File);

    /// <summary>The directory that declares the type.</summary>
    public string To => DirectoryOf(DeclaringFile);

    /// <summary>Returns a file's directory, relative to the project.</summary>
    public static string DirectoryOf(string file) => file.LastIndexOf('/') is >= 0 and int end ? file[..end] : Root;
}
