using System.CommandLine;
using Tsdb.Embedded;
using Tsdb.Storage;

namespace Tsdb.Tool.Verbs;

/// <summary>The option of verbs that lock a data directory.</summary>
internal static class UnlockedDirectoryOption
{
    /// <summary>Adds it to a verb.</summary>
    public static Option<bool> AddTo(Command command)
    {
        var option = new Option<bool>("--allow-unlocked-folder")
        {
            Description = "Allow a file system without locks; you must ensure that no other process uses the directory",
        };
        command.Add(option);
        return option;
    }

    /// <summary>The options to open a database with, given the value of this option.</summary>
    public static TimeSeriesDatabaseOptions ToDatabaseOptions(bool allowsUnlocked) =>
        new() { Storage = new StorageOptions { AllowUnlockedFolder = allowsUnlocked }, MaintainOnClose = false };
}
