from collections import Counter
from itertools import product
from pathlib import PurePosixPath
from unittest import TestCase

from .tree import MAX_DEPTH, MIN_ENTRIES, SHAPES, Tree


class TreeTest(TestCase):
    def test_the_files_imply_all_entries_and_the_pattern_matches_one(self) -> None:
        for case in product(SHAPES, [MIN_ENTRIES, 11, 1000], range(5)):
            with self.subTest(case):
                tree = Tree(*case)
                directories = {parent for path in tree.files for parent in PurePosixPath(path).parents[:-1]}
                self.assertEqual(len(tree.files) + len(directories), tree.entries)
                self.assertEqual({path for path, size in tree.files.items() if size}, set(tree.samples))
                self.assertTrue(PurePosixPath("/", tree.samples[0]).match("/" + tree.pattern))

    def test_the_seed_alone_determines_a_tree(self) -> None:
        for shape in SHAPES:
            first, same, other = (Tree(shape, 100, seed) for seed in (1, 1, 2))
            self.assertEqual((first.files, first.samples, first.pattern), (same.files, same.samples, same.pattern))
            self.assertNotEqual(first.files, other.files)

    def test_each_shape_has_its_property(self) -> None:
        flat, deep, skewed = (Tree(shape, 10_000, 1) for shape in SHAPES)
        self.assertEqual(flat.directories, [""])
        self.assertEqual(max(path.count("/") for path in deep.files), MAX_DEPTH)
        sizes = Counter(path.rpartition("/")[0] for path in skewed.files)
        self.assertGreater(sizes[skewed.largest_directory], 5000)
        self.assertLess(sorted(sizes.values())[len(sizes) // 2], 50)
